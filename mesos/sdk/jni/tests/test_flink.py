import shutil

from cluster import FLINK, JAVA_HOME, LIBRARY, SPARK, TESTS, TOOLS, ClusterTest, eventually, free_port, get


class Flink(ClusterTest):
    def test_job_runs_in_a_session_cluster(self):
        hadoop = [
            jar for name in ["hadoop-client-*", "commons-logging-*"] for jar in (SPARK / "jars").glob(name)
        ]
        java = {"JAVA_HOME": TOOLS / "java11/lib/jvm", "HADOOP_CLASSPATH": ":".join(map(str, hadoop))}
        master, port = self.master(), free_port()
        self.agent(master.address, cpus=2, **java)
        hosts = [
            "jobmanager.rpc.address",
            "jobmanager.bind-host",
            "rest.bind-address",
            "taskmanager.host",
            "taskmanager.bind-host",
        ]
        settings = dict.fromkeys(hosts, "127.0.0.1") | {
            "mesos.master": master.address,
            "rest.port": port,
            "jobmanager.rpc.port": free_port(),
            "jobmanager.memory.process.size": "1g",
            "taskmanager.memory.process.size": "1g",
        }
        conf = shutil.copytree(FLINK / "conf", self.root / "conf")
        (conf / "flink-conf.yaml").write_text("".join(f"{key}: {value}\n" for key, value in settings.items()))
        environment = java | LIBRARY | {"FLINK_CONF_DIR": conf, "FLINK_LOG_DIR": self.root}
        self.start(FLINK / "bin/mesos-appmaster.sh", **environment)
        self.start(
            JAVA_HOME / "bin/javac",
            "--release=11",
            "-proc:none",
            "-cp",
            f"{FLINK}/lib/*",
            "-d",
            "job",
            TESTS / "FlinkJob.java",
        ).finish()
        self.start(JAVA_HOME / "bin/jar", "cfe", "job.jar", "FlinkJob", "-C", "job", ".").finish()
        eventually(lambda: get(port, "/overview"))
        output = self.start(FLINK / "bin/flink", "run", "job.jar", **environment).finish()
        self.assertIn(f"sum [{sum(n * n for n in range(1000))}]", output)
        self.assertEqual(len(get(master.port, "/tasks")["tasks"]), 1)
