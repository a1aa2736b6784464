/** For our other packages only: any release may change these. */

export { type GraphicsCard, graphicsCards } from './graphics-cards.ts';
export { answerOf, type System } from './systems/system.ts';
export { thisSystem } from './systems/this-system.ts';
export { startWatchdog, type Watchdog } from './watchdog.ts';
