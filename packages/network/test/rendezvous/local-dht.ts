import HyperDht from 'hyperdht';

/** Three HyperDHT nodes on loopback. */
export async function startLocalDht() {
  const nodes: HyperDht[] = [];
  const createNode = (options = {}) => {
    const bootstrap = nodes.slice(0, 1).map((first) => `127.0.0.1:${first.address().port}`);
    nodes.push(new HyperDht({ bootstrap, host: '127.0.0.1', ephemeral: true, ...options }));
    return nodes.at(-1);
  };
  while (nodes.length < 3) await createNode({ ephemeral: false, firewalled: false }).fullyBootstrapped();
  const destroy = () => Promise.all(nodes.map((node) => node.destroy({ force: true })));
  return { port: nodes[0].address().port, createNode, destroy };
}
