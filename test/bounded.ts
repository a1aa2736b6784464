/** Ends a costly test that hangs. On a busy machine, a test can take ten times its processor time. */
export const bounded = { timeout: 15 * 60_000 };
