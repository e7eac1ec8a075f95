"""Keeps UDP flows open and tests them all. Prints the number that moved to another member, and the members of new ones.

usage: lasting_udp.py VIP PORT SOURCE; each line of input is how many more to begin
"""
import collections
import socket
import sys

target, source = (sys.argv[1], int(sys.argv[2])), sys.argv[3]


def ask(flow):
    flow.send(b"who")
    return flow.recv(200).decode().split()[0]


flows = []
for line in sys.stdin:
    moved = 0
    for index, (flow, name) in enumerate(flows):
        answer = ask(flow)
        moved += answer != name
        flows[index] = flow, answer
    members = collections.Counter()
    for _ in range(int(line)):
        flow = socket.socket(socket.AF_INET6 if ":" in source else socket.AF_INET, socket.SOCK_DGRAM)
        flow.settimeout(5)
        flow.bind((source, 0))
        flow.connect(target)
        name = ask(flow)
        members[name] += 1
        flows.append((flow, name))
    print(moved, " ".join(sorted(members)), flush=True)
