package io.quorumlb.node.cli;

/** The exit codes of {@code lbnode}. The systemd unit does not restart the node after 64 and 65. */
enum ExitCode {
    OK(0, "Success."),
    FAILED(1, "The command failed, the node cannot run on this host, or a check found something to do."),
    USAGE(64, "Invalid arguments or configuration."),
    LOG_DAMAGED(65, "The Raft log is damaged. A restart does not help; see 'lbnode reset'."),
    DISK_UNWRITABLE(74, "The disk is not writable. After a restart, the node waits until it is.");

    private final int status;
    private final String description;

    ExitCode(int status, String description) {
        this.status = status;
        this.description = description;
    }

    int status() {
        return status;
    }

    String description() {
        return description;
    }
}
