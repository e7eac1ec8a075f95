package io.quorumlb.lbctl.node;

import io.quorumlb.lbctl.ca.NodeCredentials;
import io.quorumlb.lbctl.option.NodeIdConverter;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.AddNodeResponse;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.VotingRole;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a node to the cluster. */
@Command(
        description = {
            "Add a node and print its join command.",
            "The node becomes a voter once it has caught up with the Raft log and verified every slot table."
                    + " It takes over the gateway addresses of a removed node, so member routes need no change.",
            "Repeat the command to get a new token for a node that has not joined yet."
        },
        footer = {"lbctl node add n4 --address 192.0.2.14", "lbctl node add witness --address 198.51.100.5 --witness"})
public final class NodeAdd implements WriteCommand {
    @Parameters(
            paramLabel = "ID",
            converter = NodeIdConverter.class,
            description = "ID of the new node: 1..63 characters from a-z, 0-9 and '-'.")
    private String node = "";

    @Option(
            names = "--address",
            required = true,
            paramLabel = "ADDRESS",
            description = "IPv4 address at which the other nodes reach the node.")
    private String address = "";

    @Option(
            names = "--non-voter",
            description =
                    "Add a node that forwards, probes and reports but never votes. Three or five voters are enough for any cluster.")
    private boolean nonVoter;

    @Option(
            names = "--witness",
            description =
                    "Add a node that votes and probes but forwards nothing, so that two other nodes can fail over."
                            + " It needs no Open vSwitch and may be in another subnet.")
    private boolean witness;

    @Option(names = "--ca", paramLabel = "DIR", description = NodeCredentials.OPTION_HELP)
    private Optional<Path> caDirectory = Optional.empty();

    @Override
    public ExitCode run(Session session) {
        if (witness && nonVoter) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--witness and --non-voter cannot be combined: a witness exists to vote");
        }
        Optional<NodeCredentials> credentials = NodeCredentials.issue(caDirectory, node, address);
        var request = AddNodeRequest.newBuilder()
                .setId(node)
                .setAddress(address)
                .setWitness(witness)
                .setRole(nonVoter ? VotingRole.VOTING_ROLE_NON_VOTER : VotingRole.VOTING_ROLE_JOINING)
                .build();
        ExitCode done = session.readAndWrite(
                stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()),
                before -> new Session.Write<>(
                        stub -> stub.addNode(request),
                        (AddNodeResponse _, Page page) ->
                                page.line(isWaitingToJoin(before) ? alreadyAdded() : added())));
        if (done == ExitCode.SUCCESS) {
            new JoinInvitation(session).print(node, address, credentials);
        }
        return done;
    }

    private boolean isWaitingToJoin(ListNodesResponse before) {
        return before.getNodesList().stream()
                .anyMatch(candidate ->
                        candidate.getId().equals(node) && candidate.getDisk().isEmpty());
    }

    private String added() {
        if (witness) {
            return "witness %s added; it votes once it has caught up".formatted(node);
        }
        return "node %s added%s"
                .formatted(
                        node,
                        nonVoter ? "" : "; it becomes a voter once it has caught up and verified every slot table");
    }

    private String alreadyAdded() {
        return "node %s was already added and can still join".formatted(node);
    }
}
