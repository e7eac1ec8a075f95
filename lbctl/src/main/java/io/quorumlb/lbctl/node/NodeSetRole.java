package io.quorumlb.lbctl.node;

import io.quorumlb.lbctl.option.NodeIdConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetNodeRoleRequest;
import io.quorumlb.proto.v1.VotingRole;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Changes the voting role of a node. */
public abstract class NodeSetRole implements WriteCommand {
    private final VotingRole role;
    private final String successMessage;

    @Parameters(paramLabel = "NODE", converter = NodeIdConverter.class, description = "Node ID.")
    private String node = "";

    private NodeSetRole(VotingRole role, String successMessage) {
        this.role = role;
        this.successMessage = successMessage;
    }

    @Override
    public final ExitCode run(Session session) {
        var request = SetNodeRoleRequest.newBuilder().setId(node).setRole(role).build();
        return session.write(stub -> stub.setNodeRole(request), (_, page) -> page.line(successMessage.formatted(node)));
    }

    /** Promotes a node to voter. */
    @Command(
            description =
                    "Make a node a voter. It starts voting once it has caught up with the Raft log and verified every slot table.",
            footer = "lbctl node promote n4")
    public static final class Promote extends NodeSetRole {
        /** Creates the command. */
        public Promote() {
            super(
                    VotingRole.VOTING_ROLE_JOINING,
                    "node %s becomes a voter once it has caught up and verified every slot table");
        }
    }

    /** Demotes a node to non-voter. */
    @Command(
            description = {
                "Make a node a non-voter. It continues to forward, probe and report.",
                "Rejected if the remaining voters would have no quorum."
            },
            footer = "lbctl node demote n4")
    public static final class Demote extends NodeSetRole {
        /** Creates the command. */
        public Demote() {
            super(VotingRole.VOTING_ROLE_NON_VOTER, "node %s is now a non-voter");
        }
    }
}
