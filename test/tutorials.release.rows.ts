import { readdirSync } from 'node:fs';

export const rows = readdirSync(new URL('../docs/tutorials', import.meta.url));
