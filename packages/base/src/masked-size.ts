/** Trainable parameters of a run with sites: a vector of 16 MB for each site and step. */
export const maskedParametersMax = 4_000_000;

/** Bytes of one masked step: what a site downloads, and what a coordinator uploads that relays for all sites. */
export function maskedTraffic(
  parameters: number,
  sites: number,
): { readonly site: number; readonly relay: number } {
  const site = Uint32Array.BYTES_PER_ELEMENT * parameters * (sites - 1);
  return { site, relay: sites * site };
}
