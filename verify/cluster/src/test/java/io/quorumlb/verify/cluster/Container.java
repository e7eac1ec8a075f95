package io.quorumlb.verify.cluster;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import io.quorumlb.testing.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A lab container. */
final class Container {
    private static final String PREFIX = "quorumlb-";
    private static final Duration EXEC_MAX = Await.HANG.multipliedBy(2);
    private static final int FREEZES_MAX = 3;

    private final DockerClient docker;
    private final String name;
    private final Duration execMax;

    /**
     * Names a container.
     *
     * @param docker the engine
     * @param host the host name in the lab, such as n1 or be1
     */
    Container(DockerClient docker, String host) {
        this(docker, PREFIX + host, EXEC_MAX);
    }

    private Container(DockerClient docker, String name, Duration execMax) {
        this.docker = docker;
        this.name = name;
        this.execMax = execMax;
    }

    /** Returns this container with another command timeout. */
    Container withTimeout(Duration limit) {
        return new Container(docker, name, limit);
    }

    /**
     * The result of a command.
     *
     * @param status exit status
     * @param out its standard output
     * @param err its standard error
     */
    record Output(long status, String out, String err) {}

    /** Runs a command and returns its standard output. Throws, with the output, unless the status is 0. */
    String run(String... command) {
        Output output = exec(command);
        if (output.status() != 0) {
            throw new IllegalStateException("%s: '%s' ended with status %d: %s%s"
                    .formatted(name, String.join(" ", command), output.status(), output.err(), output.out()));
        }
        return output.out();
    }

    /** Returns the process id of a node's controller. */
    String controller() {
        return run("cat", "/run/quorumlb/controller.pid").strip();
    }

    /** Runs a line of bash to its end and returns its standard output, as {@link #run}. */
    String shell(String line) {
        return run("bash", "-c", line);
    }

    /** Runs a command to its end. */
    Output exec(String... command) {
        String id = docker.execCreateCmd(name)
                .withAttachStdout(true)
                .withAttachStderr(true)
                .withCmd(command)
                .exec()
                .getId();
        var collected = new Collected();
        try {
            if (!docker.execStartCmd(id).exec(collected).awaitCompletion(execMax.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("%s: '%s' did not end within %d s"
                        .formatted(name, String.join(" ", command), execMax.toSeconds()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(name + ": interrupted", e);
        }
        Long status = docker.inspectExecCmd(id).exec().getExitCodeLong();
        return new Output(status == null ? -1 : status, collected.out.toString(), collected.err.toString());
    }

    /** Copies a local file into a directory of the container. */
    void copyIn(Path file, String directory) {
        docker.copyArchiveToContainerCmd(name)
                .withHostResource(file.toString())
                .withRemotePath(directory)
                .exec();
    }

    /** Returns the container's log since its creation. */
    String log() {
        var collected = new Collected();
        try {
            docker.logContainerCmd(name)
                    .withStdOut(true)
                    .withStdErr(true)
                    .exec(collected)
                    .awaitCompletion(execMax.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(name + ": interrupted", e);
        }
        return collected.out.toString() + collected.err;
    }

    /** Returns the name of the container's image. */
    String image() {
        return String.valueOf(
                docker.inspectContainerCmd(name).exec().getConfig().getImage());
    }

    /** Freezes all processes. The kernel keeps running. */
    void pause() {
        for (int attempt = 1; ; attempt++) {
            try {
                docker.pauseContainerCmd(name).exec();
                return;
            } catch (InternalServerErrorException e) {
                // The runtime gives up and resumes all processes if the kernel cannot freeze one of them in time.
                if (attempt == FREEZES_MAX || !String.valueOf(e.getMessage()).contains("unable to freeze")) {
                    throw e;
                }
            }
        }
    }

    /** Resumes the container if it is paused. */
    void unpause() {
        if (Boolean.TRUE.equals(
                docker.inspectContainerCmd(name).exec().getState().getPaused())) {
            docker.unpauseContainerCmd(name).exec();
        }
    }

    /** Stops the container: TERM, and KILL after the seconds. */
    void stop(int seconds) {
        docker.stopContainerCmd(name).withTimeout(seconds).exec();
    }

    /** Starts the container if it does not run. */
    void start() {
        if (!Boolean.TRUE.equals(
                docker.inspectContainerCmd(name).exec().getState().getRunning())) {
            docker.startContainerCmd(name).exec();
        }
    }

    private static final class Collected extends ResultCallback.Adapter<Frame> {
        private final StringBuilder out = new StringBuilder();
        private final StringBuilder err = new StringBuilder();

        @Override
        public void onNext(Frame frame) {
            (frame.getStreamType() == StreamType.STDERR ? err : out)
                    .append(new String(frame.getPayload(), StandardCharsets.UTF_8));
        }
    }
}
