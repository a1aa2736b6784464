/** The simulator serves those who work on the protocol: a clone has it, the installed command does not. */
export function hasSimulator(): boolean {
  try {
    import.meta.resolve('@murmuration/simulator');
    return true;
  } catch {
    return false;
  }
}
