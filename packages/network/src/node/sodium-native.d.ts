declare module 'sodium-native' {
  const sodium: import('./keystream.ts').Sodium;
  export default sodium;
}
