#!/usr/bin/python3
"""Writes `leveldb` beside this file: a replica as Mesos keeps it, by the C++ library (Debian's python3-plyvel).

It votes, has promised 7, and has entries from 5 to 29: some in a compressed table, the others in the journal.
"""
import pathlib
import shutil

import plyvel


def number(field, value):
    return bytes([field << 3, value])


def nested(field, value):
    return bytes([field << 3 | 2, len(value)]) + value


def promise(proposal):
    database.put(b"%010d" % 0, number(1, 3) + nested(4, number(1, 1) + number(2, proposal)))


def learn(position, value):
    action = number(1, position) + number(2, 3) + number(3, 3) + number(4, 1) + value
    database.put(b"%010d" % (position + 1), number(1, 2) + nested(3, action))


path = pathlib.Path(__file__).with_suffix("")
shutil.rmtree(path, ignore_errors=True)
database = plyvel.DB(str(path), create_if_missing=True, block_size=1024)
promise(3)
for position in range(30):
    learn(position, number(5, 2) + nested(7, nested(1, b"entry %d" % position)))
    if position == 27:
        database.compact_range(start=b"0", stop=b"9")
learn(30, number(5, 3) + nested(8, number(1, 5)))
with database.write_batch() as batch:
    for position in range(5):
        batch.delete(b"%010d" % (position + 1))
promise(7)
database.close()
for name in ["LOCK", "LOG"]:
    (path / name).unlink()
