/** Room for an invitation by 64 founders, or a list of members. */
export const poolMessageBytesMax = 16 * 1_024;
export const poolMembersMax = 128;
export const poolNeighborsMax = 2;
/** A poll is answered after this time at the latest, before NAT mappings and proxies time out. */
export const pollMaxMs = 20_000;
