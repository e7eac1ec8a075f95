package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.proto.v1.AccessProto;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DryRunRequest;
import io.quorumlb.proto.v1.LinearizableReadRequest;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the roles that the proto files declare for each call. */
class RequiredRoleTest {
    private static final Pattern READ =
            Pattern.compile("(List|Get|Search|Export|Watch|WaitFor|Explain|Diff|Diagnose|LinearizableRead).*");

    static Stream<MethodDescriptor> methods() {
        return ControlServiceGrpc.getServiceDescriptor().getMethods().stream().map(RequiredRole::method);
    }

    private static MethodDescriptor method(String name) {
        return methods().filter(one -> one.getName().equals(name)).findFirst().orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("methods")
    void everyRpcDeclaresItsRole(MethodDescriptor method) {
        assertTrue(method.getOptions().hasExtension(AccessProto.requiredRole), method.getName());
        Role role = RequiredRole.of(method);
        // Client addresses are not for viewers.
        boolean open =
                READ.matcher(method.getName()).matches() && !method.getName().equals("ListClientConnections");
        assertEquals(open, role == Role.VIEWER, method.getName() + " " + role);
        boolean writes = method.getInputType().findFieldByName("options") != null;
        assertTrue(!writes || role.covers(Role.OPERATOR), method.getName());
    }

    @Test
    void deletingServingObjectsRequiresADeployer() {
        for (String name : new String[] {"DeletePool", "DeleteListener", "DeleteSegment", "DeleteLoadBalancer"}) {
            assertEquals(Role.DEPLOYER, RequiredRole.of(method(name)), name);
        }
        assertEquals(Role.OPERATOR, RequiredRole.of(method("DrainMember")));
    }

    @Test
    void fieldsRaiseAndLowerTheRequiredRole() {
        assertEquals(Role.OPERATOR, apply(ApplyRequest.newBuilder()));
        assertEquals(Role.DEPLOYER, apply(ApplyRequest.newBuilder().setPrune(true)));
        assertEquals(Role.VIEWER, apply(ApplyRequest.newBuilder().setDryRun(true)));
        assertEquals(
                Role.VIEWER, apply(ApplyRequest.newBuilder().setDryRun(true).setPrune(true)));
        assertEquals(
                Role.VIEWER,
                RequiredRole.of(
                        method("CompactPool"),
                        CompactPoolRequest.newBuilder().setDryRun(true).build()));
    }

    private static Role apply(Message.Builder request) {
        return RequiredRole.of(method("Apply"), request.build());
    }

    @Test
    void aDryRunRequiresTheRoleOfTheWrappedWrite() {
        var request = DryRunRequest.newBuilder().setRemoveNode(RemoveNodeRequest.getDefaultInstance());
        assertEquals(Role.ADMIN, RequiredRole.of(method("DryRun"), request.build()));
    }

    @Test
    void aLinearizableReadRequiresTheRoleOfTheWrappedRequest() {
        var read = LinearizableReadRequest.newBuilder();
        MethodDescriptor method = method("LinearizableRead");
        assertEquals(Role.VIEWER, RequiredRole.of(method, read.build()));
        assertEquals(
                Role.DEPLOYER,
                RequiredRole.of(
                        method,
                        read.setBackup(BackupRequest.getDefaultInstance()).build()));
        assertEquals(
                Role.VIEWER,
                RequiredRole.of(
                        method,
                        read.setApply(ApplyRequest.newBuilder().setDryRun(true)).build()));
    }
}
