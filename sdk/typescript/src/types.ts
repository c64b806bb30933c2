import type { components, paths } from "./openapi.js";

/** The bodies of the HTTP API by name, such as `Schemas["Receipt"]`. */
export type Schemas = components["schemas"];

export type Method = "get" | "post" | "patch" | "delete";

/** The paths that have an operation for a method. */
export type Route<M extends Method = "get"> = {
  [P in keyof paths]: paths[P][M] extends { responses: unknown } ? P : never;
}[keyof paths];

type Json<T> = T extends { content: { "application/json": infer Content } } ? Content : never;

/** The query parameters of a route, such as `Query<"/v1/skeptic">`. */
export type Query<P extends keyof paths, M extends Method = "get"> = paths[P][M] extends {
  parameters: { query?: infer Q };
}
  ? NonNullable<Q>
  : never;

/** The request body of a route. */
export type Body<P extends keyof paths, M extends Method = "post"> = paths[P][M] extends { requestBody?: infer B }
  ? Json<B>
  : never;

/** The successful answer of a route, such as `Answer<"/v1/skeptic">`. */
export type Answer<P extends keyof paths, M extends Method = "get"> = paths[P][M] extends { responses: infer R }
  ? Json<R[keyof R & (200 | 201 | 202)]>
  : never;
