package io.quorumlb.verify.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.verify.tools.Checkout.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code cluster-compose/nest-cgroups} in namespaces that hide the host's cgroups from it. */
@Tag("system")
class NestCgroupsTest {
    @TempDir
    private Path root;

    /** Runs a script as in a container: in a new cgroup, which it sees as /sys/fs/cgroup. */
    private Result runInContainer(String script) throws Exception {
        Prerequisites.root();
        var checkout = new Checkout(root).with("cluster-compose/nest-cgroups");
        String mount =
                checkout.run("findmnt -fn -t cgroup2 -O rw -o TARGET").output().strip();
        Prerequisites.require(mount.startsWith("/"), "a writable cgroup2 mount");
        // Linux rejects a mount directly on top of the same file system.
        checkout.write("script", "mount -t tmpfs none /sys/fs/cgroup\nmount -t cgroup2 none /sys/fs/cgroup\n" + script);
        return checkout.run("""
                set -e
                group=$(mktemp -d %s/quorumlb-test.XXXXXX)
                trap 'find "$group" -type d -delete' EXIT
                (echo "$BASHPID" > "$group/cgroup.procs" && exec unshare --cgroup --mount bash -e script)
                """.formatted(mount));
    }

    @Test
    void containerMovesItsProcessesAndPassesOnAllControllers() throws Exception {
        assertEquals(new Result(0, "0::/init\n"), runInContainer("""
                cluster-compose/nest-cgroups
                cluster-compose/nest-cgroups
                grep ^0:: /proc/self/cgroup
                cd /sys/fs/cgroup
                cat cgroup.procs
                diff cgroup.controllers cgroup.subtree_control
                """));
    }

    @Test
    void containerWithItsOwnInitSystemIsUnchanged() throws Exception {
        assertEquals(new Result(0, "init.scope\n"), runInContainer("""
                mkdir /sys/fs/cgroup/init.scope
                echo $$ > /sys/fs/cgroup/init.scope/cgroup.procs
                cluster-compose/nest-cgroups
                cd /sys/fs/cgroup
                cat cgroup.subtree_control
                echo init*
                """));
    }

    @Test
    void imitatedRootCgroupOfAHostIsUnchanged() throws Exception {
        assertEquals(new Result(0, "cgroup.controllers\ncgroup.procs\n"), runInContainer("""
                mount -t tmpfs none /sys/fs/cgroup
                echo cpu > /sys/fs/cgroup/cgroup.controllers
                echo $$ > /sys/fs/cgroup/cgroup.procs
                cluster-compose/nest-cgroups
                ls /sys/fs/cgroup
                """));
    }
}
