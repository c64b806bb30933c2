// Lists the public names of the SDK in a folder: what it exports, and the members of its classes and types.
import { join } from "node:path";
import ts from "typescript"; // version 5, which openapi-typescript needs; @typescript/native compiles the SDK

export function publicNames(folder: string): string[] {
  const entries = { stemedb: join(folder, "src/index.ts"), "stemedb/node": join(folder, "src/keyring.ts") };
  const program = ts.createProgram(Object.values(entries), { module: ts.ModuleKind.NodeNext, strict: true, types: [] });
  const checker = program.getTypeChecker();
  const names = new Set<string>();
  for (const [module, file] of Object.entries(entries)) {
    const source = program.getSourceFile(file);
    const moduleSymbol = source && checker.getSymbolAtLocation(source);
    if (!moduleSymbol) throw new Error(`${file} is no module`);
    for (const exported of checker.getExportsOfModule(moduleSymbol)) {
      names.add(`${module}:${exported.name}`);
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const types = [checker.getDeclaredTypeOfSymbol(symbol), checker.getTypeOfSymbol(symbol)];
      for (const member of types.flatMap((type) => type.getProperties())) {
        const declaration = member.declarations?.[0];
        if (!declaration?.getSourceFile().fileName.startsWith(join(folder, "src"))) continue;
        const hidden = ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private;
        if (!hidden && /^[a-zA-Z]/.test(member.name)) names.add(`${module}:${exported.name}.${member.name}`);
      }
    }
  }
  return [...names].sort();
}

const [, , folder] = process.argv;
if (import.meta.main && folder) console.log(publicNames(folder).join("\n"));
