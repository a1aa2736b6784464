/** Sets an entry as the newest of a bounded map; the oldest one makes room. */
export function setNewest<Value>(map: Map<string, Value>, key: string, value: Value, sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest = key] = map.keys();
  if (map.size > sizeMax) map.delete(oldest);
}
