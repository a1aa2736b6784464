/** The data directory of a peer unless `--store` names another one. */
export const defaultStore = 'murmuration-peer';
