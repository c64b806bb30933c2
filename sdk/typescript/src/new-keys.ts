/** The ids of the keys that this process has made in a keyring, and whether it has warned of each. */
export const newKeys = new Map<string, boolean>();
