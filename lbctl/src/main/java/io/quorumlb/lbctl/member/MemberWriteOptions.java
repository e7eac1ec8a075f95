package io.quorumlb.lbctl.member;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.option.WaitOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments shared by commands that change one member: the member and the wait level. */
final class MemberWriteOptions {
    @SuppressWarnings("NullAway.Init") // required, so picocli sets it before the command runs
    @Parameters(
            index = "0",
            paramLabel = "POOL/MEMBER",
            converter = MemberPath.Converter.class,
            description = "Member name, for example web/be1.")
    private MemberPath path;

    @Mixin
    private final WaitOption wait;

    MemberWriteOptions() {
        this.wait = new InstallWaitOption();
    }

    /** Wraps arguments that another mixin has parsed. */
    MemberWriteOptions(MemberPath path, WaitOption wait) {
        this.path = path;
        this.wait = wait;
    }

    /** Returns the member. */
    MemberPath path() {
        return path;
    }

    /** Returns true if the command must wait until the member receives no more traffic. */
    boolean untilGone() {
        return wait.untilGone();
    }

    /** Returns true if a command that waits for the switches by default does so. */
    boolean awaitsInstall() {
        return wait.level(WaitLevel.INSTALLED) == WaitLevel.INSTALLED;
    }

    /**
     * Sends the write, waits for the requested level and returns the exit code.
     *
     * @param level the default wait level; {@link WaitLevel#GONE} only if the user requested it
     * @param revision extracts the write's revision from the response
     * @param summary the success message
     */
    <R extends Message> ExitCode write(
            Session session,
            WaitLevel level,
            Function<ControlServiceBlockingStub, R> call,
            Function<R, Long> revision,
            String summary) {
        WaitLevel effectiveLevel = level == WaitLevel.GONE ? level : wait.level(level);
        ExitCode written = session.checked().writeAndWait(effectiveLevel, call, path.pool(), revision, summary);
        return effectiveLevel == WaitLevel.SERVING && written == ExitCode.SUCCESS
                ? session.waits().awaitServing(List.of(path))
                : written;
    }
}
