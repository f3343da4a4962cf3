import os
import shutil
import signal
import subprocess

from cluster import LIBRARY, SPARK, TESTS, ClusterTest, eventually, free_port, get, processes_in

SUMS = [(key, sum(n * n for n in range(key, 1000, 3))) for key in range(3)]
SETTINGS = [
    f"mesos.executor.home={SPARK}",
    "executor.memory=512m",
    "ui.enabled=false",
    "driver.host=127.0.0.1",
]


class Spark(ClusterTest):
    def submit(self, master, *steps, options=()):
        settings = [f"--conf=spark.{it}" for it in SETTINGS]
        job = [*settings, *options, TESTS / "spark_job.py", *steps]
        return self.start(SPARK / "bin/spark-submit", f"--master=mesos://{master}", *job, **LIBRARY)

    def cluster(self, cpus=1):
        master = self.master()
        self.agent(master.address, cpus)
        self.agent(master.address, cpus)
        return master

    def test_job_runs_on_two_agents(self):
        master = self.cluster()
        output = self.submit(master.address, "run").finish()
        self.assertIn(f"run {SUMS}", output)
        (framework,) = eventually(lambda: get(master.port, "/frameworks")["completed_frameworks"])
        self.assertEqual(len({task["slave_id"] for task in framework["completed_tasks"]}), 2)

    def test_driver_on_another_machine_needs_only_a_trusted_network(self):
        here, there = "198.18.7.1", "198.18.7.2"
        subprocess.run(["ip", "netns", "add", "spark-driver"], check=True)
        self.addCleanup(subprocess.run, ["ip", "netns", "delete", "spark-driver"], check=True)
        for command in [
            "link add spark0 up type veth peer name eth0 netns spark-driver",
            f"address add {here}/30 dev spark0",
            f"-n spark-driver address add {there}/30 dev eth0",
            "-n spark-driver link set eth0 up",
            "-n spark-driver link set lo up",
        ]:
            subprocess.run(["ip", *command.split()], check=True)
        master = self.master("--ip=0.0.0.0", f"--advertise_ip={here}", f"--trusted_networks={there}")
        for _ in range(2):
            self.agent(master.address, LIBPROCESS_IP=here)
        settings = [f"--conf=spark.{it}" for it in [*SETTINGS, f"driver.host={there}"]]
        submit = [SPARK / "bin/spark-submit", f"--master=mesos://{here}:{master.port}", *settings]
        command = ["nsenter", "--net=/run/netns/spark-driver", *submit, TESTS / "spark_job.py", "run"]
        job = self.start(*command, LIBPROCESS_IP=there, SPARK_LOCAL_IP=there, **LIBRARY)
        self.assertIn(f"run {SUMS}", job.finish())

    def test_fine_grained_mode_uses_the_executor_driver(self):
        job = self.submit(self.cluster(cpus=2).address, "run", options=["--conf=spark.mesos.coarse=false"])
        self.assertIn(f"run {SUMS}", job.finish())

    def test_job_survives_a_master_failover_and_a_killed_executor(self):
        url = self.three_masters()
        self.agent(url)
        self.agent(url)
        job = self.submit(url, "run", "pause")
        job.expect(f"run {SUMS}")
        self.leader().kill()
        leader = self.leader()
        eventually(lambda: [it for it in get(leader.port, "/frameworks")["frameworks"] if it["active"]])
        executors = [pid for pid, command in processes_in(self.root) if "ExecutorBackend\0--" in command]
        os.kill(max(executors), signal.SIGKILL)
        job.expect("TASK_FAILED")
        (self.root / "resume").touch()
        self.assertIn(f"pause {SUMS}", job.finish())

    def test_dispatcher_runs_a_job_in_cluster_mode(self):
        master, port = self.cluster(cpus=2), free_port()
        main = "org.apache.spark.deploy.mesos.MesosClusterDispatcher"
        flags = [
            "--master",
            f"mesos://{master.address}",
            "--host",
            "127.0.0.1",
            "--port",
            port,
            "--webui-port",
            0,
        ]
        self.start(SPARK / "bin/spark-class", main, *flags, **LIBRARY).expect("Started REST server")
        options = ["--deploy-mode=cluster", "--conf=spark.master.rest.enabled=true"]
        shutil.copy(TESTS / "spark-submit", shutil.copytree(SPARK / "bin", self.root / "spark/bin"))
        options.append(f"--conf=spark.mesos.executor.home={self.root}/spark")
        eventually(lambda: get(master.port, "/frameworks")["frameworks"])
        self.submit(f"127.0.0.1:{port}", "run", options=options).finish()
        eventually(
            lambda: [
                it
                for it in get(master.port, "/frameworks")["frameworks"]
                if it["name"] == "Spark Cluster" and it["completed_tasks"]
            ]
        )
        (sandbox,) = self.root.glob("*/slaves/*/frameworks/*/executors/driver-*/runs/latest")
        self.assertIn(
            f"run {SUMS}", (sandbox / "stdout").read_text(), (sandbox / "stderr").read_text()[-5000:]
        )
