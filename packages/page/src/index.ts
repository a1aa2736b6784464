/**
 * A page in the browser that shows a run as the folder of one of its peers tells it, whether that peer runs or not. It asks
 * no other host for anything.
 *
 * @example
 * const page = await createPage({ directory: 'my-run' });
 * console.log(page.address); // http://127.0.0.1:7645/#…
 * await page.close();
 */
export type {
  Actions,
  ChatPiece,
  ChatRequest,
  ComparisonState,
  ExportChoice,
  ExportFormat,
} from './actions.ts';
export { createHome } from './home.ts';
export type { Activity, Folder, HomeActions, HomeForm, HomeRun, Problem } from './home-actions.ts';
export { takesStrangers } from './join-offer.ts';
export { createPage, type Dashboard, openDashboard, type Page } from './page.ts';
export type { ShownPicture } from './updates.ts';
