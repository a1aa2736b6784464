/** A process of its own in which a driver is tried, because a driver can end its process. It sends one result. */
import { graphicsCards } from '@murmuration/system';
import type { TrialOrder } from './trial-process.ts';

async function answer(order: TrialOrder): Promise<object> {
  switch (order.kind) {
    case 'cards':
      return graphicsCards();
    case 'products':
      return (await import('./trial-products.ts')).tryProducts(order.device, order.size);
    case 'step':
      return (await import('./trial-step.ts')).tryStep(order.device, order.folder);
  }
}

const result = await answer(JSON.parse(process.argv[2] ?? '')).catch((error: Error) => ({
  kind: 'failed',
  reason: error.message.trim(),
}));
process.send?.(result, () => process.exit(0));
