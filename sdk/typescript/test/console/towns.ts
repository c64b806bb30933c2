import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "../support/cluster.js";
import { program } from "../support/paths.js";
import { run } from "../support/system.js";

/** Loads two lists of towns. Alderminster is matched, and the survey has two towns that fit Newport. */
export async function loadTowns(cluster: Cluster, folder: string, lastInSurvey = "Dunstable"): Promise<void> {
  const mapping = { subject_column: "id", value_columns: ["name", "height"] };
  const sources = { atlas: { file: "atlas.csv", mapping }, survey: { file: "survey.csv", mapping } };
  writeFileSync(join(folder, "job.yaml"), JSON.stringify({ sources, match: { by: ["name"] } }));
  writeFileSync(join(folder, "atlas.csv"), "id,name,height\n1,Alderminster,120\n2,Newport,10\n3,Dunstable,150\n");
  writeFileSync(
    join(folder, "survey.csv"),
    `id,name,height\n1,Alderminster,95\n2,<b>Newport</b>,12\n3,<b>Newport</b>,14\n4,${lastInSurvey},7\n`,
  );
  const env = { STEMEDB_KEYRING: join(folder, "keyring"), STEMEDB_URL: cluster.url, STEMEDB_API_KEY: cluster.apiKey };
  await run(program("stemectl"), ["load", "job.yaml"], { cwd: folder, env });
}
