if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(
    `Murmuration needs Node 26 or newer; this is Node ${process.versions.node}.\n` +
      'On Linux x64 `npm install` brings it along for the npm scripts; elsewhere install it from nodejs.org.',
  );
  process.exit(1);
}
