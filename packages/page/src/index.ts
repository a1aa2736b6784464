/**
 * A page in the browser that shows a run as the folder of one of its peers tells it, whether that peer runs or not. It asks
 * no other host for anything.
 *
 * @example
 * const page = await createPage({ directory: 'my-run' });
 * console.log(page.address); // http://127.0.0.1:7645/#…
 * await page.close();
 */

export type { Actions, ChatMessage, ChatPiece, ChatRequest, ExportChoice, ExportFormat } from './actions.ts';
export { createPage, type Page, type PageInit } from './page.ts';
export type { PublicPicture, ShownPicture, Update } from './updates.ts';
