"""Carries IP packets between regions, each after a delay. Node cannot open a TUN device.

The argument is a JSON table of round trips in milliseconds. Region N has the device wideN and the
addresses 10.92.N.*. Each line of input is a JSON object: `cuts` lists the pairs of regions whose packets
are dropped, and `roundTripsMs` replaces the table.
"""
import collections
import fcntl
import json
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADER = 0x1001
NETWORK = bytes([10, 92])


def open_device(region):
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"wide%d" % region, TUN_WITHOUT_HEADER))
    return device


round_trips = json.loads(sys.argv[1])
devices = [open_device(region) for region in range(len(round_trips))]
links = collections.defaultdict(collections.deque)
cuts = []
print("ready", flush=True)
while True:
    waits = [max(0, link[0][0] - time.monotonic()) for link in links.values() if link]
    for device in select.select([0, *devices], [], [], min(waits, default=None))[0]:
        data = os.read(device, 65536)
        if device == 0:
            if not data:
                sys.exit()
            state = json.loads(data.splitlines()[-1])
            cuts = [set(pair) for pair in state["cuts"]]
            round_trips = state["roundTripsMs"]
        elif data[0] >> 4 == 4 and data[16:18] == NETWORK:
            source, target = devices.index(device), data[18]
            due = time.monotonic() + round_trips[source][target] / 2000
            links[source, target].append((due, data))
    for (source, target), link in links.items():
        while link and link[0][0] <= time.monotonic():
            packet = link.popleft()[1]
            if {source, target} not in cuts:
                os.write(devices[target], packet)
