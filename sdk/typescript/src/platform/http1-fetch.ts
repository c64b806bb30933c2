// Node's fetch speaks HTTP/2 with a server that offers it. A request that times out then ends only its stream, and all
// further requests take the same connection, even if it is dead. In HTTP/1.1, the connection ends with the request.

/** Where Node's fetch keeps its connections, together with the program's proxy and other settings. */
const GLOBAL_DISPATCHER = Symbol.for("undici.globalDispatcher.2");

interface Dispatcher {
  dispatch(options: object, handler: object): boolean;
}

/** The global fetch, restricted to HTTP/1.1. */
export const http1Fetch: typeof fetch = (target, init) => {
  void globalThis.Headers; // Node creates the dispatcher when a part of fetch is first used
  const shared: Dispatcher | undefined = Reflect.get(globalThis, GLOBAL_DISPATCHER);
  if (!shared) return fetch(target, init); // another runtime, such as Bun

  const dispatcher: Dispatcher = Object.create(shared);
  dispatcher.dispatch = (options, handler) => shared.dispatch({ ...options, allowH2: false }, handler);

  return fetch(target, { ...init, dispatcher } as RequestInit);
};
