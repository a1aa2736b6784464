# A peer that restarts with its machine. Run from the repository root, with a run link and a folder of texts:
#   LINK=murmur1… TEXTS=/srv/texts docker compose --file packages/cli/container/compose.yaml up --detach
# To teach a language model the facts of your texts, add '--memorize': everybody with the model can then read them.
# To make the peer reachable, add '--announce', '/ip4/203.0.113.7/tcp/4150' with the machine's public address.

name: murmur
services:
  peer:
    image: murmur
    build:
      context: ../../..
      dockerfile: packages/cli/container/Containerfile
    command:
      [
        "join",
        "${LINK:?set LINK to a run link}",
        "--data",
        "/texts",
        "--listen",
        "4150",
        "--no-until-end",
        "--page",
        "0.0.0.0:7645",
      ]
    volumes:
      - folder:/data
      - ${TEXTS:?set TEXTS to a folder of texts}:/texts:ro
    ports:
      - "4150:4150"
      - "127.0.0.1:7645:7645" # the dashboard, for this machine only: `murmur page` in the container prints its address
    # The peer detects these limits and stays within them.
    mem_limit: 4g
    cpus: 2
    cap_drop: [ALL]
    security_opt: ["no-new-privileges"]
    restart: unless-stopped
    # A large model's checkpoint takes longer than the usual 10 seconds.
    stop_grace_period: 30m
volumes:
  folder:
