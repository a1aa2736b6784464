import { CliError } from '../../errors.ts';

export const refusal = (message: string): CliError => new CliError(message, { code: 'bad-option' });
