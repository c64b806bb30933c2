// Generates src/openapi.ts from the OpenAPI document that a node serves.
import openapiTS, { astToString } from "openapi-typescript";
import { Cluster } from "../test/support/cluster.js";
import { update } from "./generated.js";

interface Operation {
  responses: Record<string, unknown>;
}

const cluster = await Cluster.start();
const document = await fetch(`${cluster.url}/openapi.json`)
  .then((response) => response.json())
  .finally(() => cluster.stop());

// The SDK turns every refusal into an ApiError and reads the headers itself. Their types would be most of the file.
for (const operations of Object.values<Record<string, Operation>>(document.paths)) {
  for (const operation of Object.values(operations)) {
    const successes = Object.entries(operation.responses).filter(([status]) => status.startsWith("2"));
    operation.responses = Object.fromEntries(
      successes.map(([status, response]) => [status, { ...Object(response), headers: undefined }]),
    );
  }
}

const types = astToString(await openapiTS(document, { defaultNonNullable: false, emptyObjectsUnknown: true }));
const header = "// Code generated from /openapi.json by `make generate`. DO NOT EDIT.\n\n";
await update("sdk/typescript/src/openapi.ts", header + types);
