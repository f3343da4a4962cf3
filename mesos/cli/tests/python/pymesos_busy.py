"""Has tasks run all the time, while masters come and go. Usage: pymesos_busy.py ZK_URL DIRECTORY

Each job is a task that writes the job's number into the file `ran` of the directory. A task that got lost on its way is
launched anew under another name. Once there is a file `enough`, no new job begins. The last line tells what became of all.
"""

import collections
import json
import logging
import os
import queue
import sys
import time

import tasks
from pymesos_scheduler import PymesosClient

AT_ONCE = 6
# A launch may still be on its way to the master that is asked about it.
LAUNCH_MAX = 2
RECONCILE_INTERVAL = 0.5
SILENCE_MAX = 90
# Why an agent that comes back gives up a task that it has not started.
NEVER_RAN = ("REASON_AGENT_RESTARTED", "REASON_RECONCILIATION")


class Jobs:
    """What is to be done, what is under way, and what is over."""

    def __init__(self, directory):
        """Nothing was begun."""
        self.directory = directory
        self.begun = 0
        self.lost = []
        # When each task was launched that is not over.
        self.live = {}
        # The updates that told of each end, by job: one that is repeated is the same.
        self.ends = collections.defaultdict(set)
        self.attempts = collections.Counter()

    def launched_on(self, offer):
        """The tasks that begin on an offer."""
        begun = []
        while len(self.live) < AT_ONCE and tasks.cpus(offer) >= 0.1 * (len(begun) + 1):
            if self.lost:
                job = self.lost.pop()
            elif not self.is_enough():
                job, self.begun = self.begun, self.begun + 1
            else:
                break
            self.attempts[job] += 1
            name = f"{job}.{self.attempts[job]}"
            self.live[name] = time.monotonic()
            begun.append(tasks.command_task(name, offer, f"echo {job} >> {self.directory}/ran; sleep 0.2"))
            if len(begun) == 2:
                break  # The other agents get their part.
        return begun

    def is_enough(self):
        """Whether no new job is to begin."""
        return os.path.exists(f"{self.directory}/enough")

    def note(self, status):
        """Takes in an update."""
        name, state = status["task_id"]["value"], status["state"]
        job = int(name.partition(".")[0])
        if tasks.is_terminal(status) and state != "TASK_FINISHED":
            logging.info("%s", status)
        never_ran = state == "TASK_LOST" and status.get("reason") in NEVER_RAN
        if tasks.is_terminal(status) and "uuid" in status and not never_ran:
            self.ends[job].add((state, status["uuid"]))
            self.live.pop(name, None)
        elif state == "TASK_LOST" and name in self.live:
            # The master says so, which has heard from all agents: it never came to one. Or an agent, which was killed
            # before it had started it.
            self.lost.append(job)
            del self.live[name]

    def summary(self):
        """How many jobs there were, and those that did not finish exactly once."""
        ends = {job: sorted(state for state, _ in self.ends[job]) for job in range(self.begun)}
        return {"jobs": self.begun, "odd": {job: end for job, end in ends.items() if end != ["TASK_FINISHED"]}}


def attempt(call, *arguments):
    """Calls the driver, which raises what it cannot tell a master that is gone."""
    try:
        call(*arguments)
    except Exception as error:  # Whatever its HTTP client raises.
        logging.info("%s: %s", call.__name__, error)


def main():
    """Works until it is enough."""
    logging.basicConfig(level=logging.INFO)
    url, directory = sys.argv[1:]
    info = tasks.framework_info("busy") | {"checkpoint": True}
    client = PymesosClient(url, info, implicit_acknowledgements=False)
    client.start()
    jobs = Jobs(directory)
    asked = heard = time.monotonic()
    while jobs.live or jobs.lost or not jobs.is_enough():
        now = time.monotonic()
        assert now - heard < SILENCE_MAX, f"nothing is heard of {jobs.live}, {jobs.lost}"
        if now - asked > RECONCILE_INTERVAL:
            asked = now
            old = [name for name, since in jobs.live.items() if now - since > LAUNCH_MAX]
            if old:
                attempt(client.reconcile, old)
        try:
            kind, event = client.events.get(timeout=0.1)
        except queue.Empty:
            continue
        heard = now
        if kind == "offers":
            for offer in event["offers"]:
                begun = jobs.launched_on(offer)
                if begun:
                    attempt(client.accept, [offer], [tasks.launch(begun)], {"refuse_seconds": 0.1})
                else:
                    attempt(client.decline, [offer], {"refuse_seconds": 0.1})
        elif kind == "update":
            attempt(client.driver.acknowledgeStatusUpdate, event["status"])
            jobs.note(event["status"])
        elif kind == "error":
            raise AssertionError(event)
    attempt(client.teardown)
    print(json.dumps(jobs.summary()))


if __name__ == "__main__":
    main()
