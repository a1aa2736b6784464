"""Writes each packet of a TUN device back after a delay, since not every kernel has netem. Arguments: DEVICE MS."""

import asyncio
import fcntl
import os
import struct
import sys

TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADER = 0x1001

tun = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", sys.argv[1].encode(), TUN_WITHOUT_HEADER))
seconds = float(sys.argv[2]) / 1000
loop = asyncio.new_event_loop()
loop.add_reader(tun, lambda: loop.call_later(seconds, os.write, tun, os.read(tun, 2048)))
loop.run_forever()
