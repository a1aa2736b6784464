/** For our other packages only: any release may change these. */

export type { ComparisonState } from './actions.ts';
export { createHome } from './home.ts';
export type { Activity, Folder, HomeActions, HomeForm, HomeRun, Problem } from './home-actions.ts';
export { takesStrangers } from './join-offer.ts';
export { type Dashboard, openDashboard } from './page.ts';
