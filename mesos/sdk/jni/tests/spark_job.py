"""Sums squares by remainder on two executors, once for each argument. `pause` waits for a file."""

import os
import sys
import time
from operator import add
from pathlib import Path

from pyspark import SparkContext

with SparkContext(appName="squares") as spark:
    for step in sys.argv[1:]:
        while step == "pause" and not Path("resume").exists():
            time.sleep(0.1)
        agents = set()
        while len(agents) < 2:
            agents = set(spark.range(4, numSlices=4).map(lambda _: os.environ["MESOS_SLAVE_ID"]).collect())
        sums = spark.range(1000, numSlices=4).map(lambda n: (n % 3, n * n)).reduceByKey(add)
        # Spark makes the output unbuffered, and its log could land between the writes of several arguments.
        print(f"{step} {sorted(sums.collect())}", flush=True)
