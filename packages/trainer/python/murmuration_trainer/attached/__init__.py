"""Attaches an existing training loop to a peer, through a shared folder: PROTOCOL.md, "Attached jobs"."""
