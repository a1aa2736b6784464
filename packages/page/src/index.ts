/**
 * A page in the browser that shows a run as the folder of one of its peers tells it, whether that peer runs or not. It asks
 * no other host for anything.
 *
 * @example
 * const page = await createPage({ directory: 'my-run' });
 * console.log(page.address); // http://127.0.0.1:7645/#…
 * await page.close();
 */
export type { ChatPiece } from './actions.ts';
export { activityEveryMs, launchMs, launchPollMs } from './home/defaults.ts';
export { homeActions } from './home/home-actions.ts';
export type { JobNews, Task } from './home/job.ts';
export { inHomeWords, problemOf } from './home/problem.ts';
export type { Activity } from './home/requests.ts';
export { RunList } from './home/run-list.ts';
export { createHome } from './home/server.ts';
export { takesStrangers } from './join-offer.ts';
export { createModelProcess } from './own/model-process.ts';
export { openOwnPage } from './own/open-page.ts';
export { addressOf, forgetKey, noteAddress, servedPage } from './own/page-files.ts';
export { runTasks } from './own/worker-tasks.ts';
export { createPage, type Page } from './page.ts';
export type { ShownPicture } from './updates.ts';
