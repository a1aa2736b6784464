/** Loaded by every script that starts peers, so that neither it nor its child processes contact the public DHT. */
process.env.MURMUR_RENDEZVOUS = 'off';
