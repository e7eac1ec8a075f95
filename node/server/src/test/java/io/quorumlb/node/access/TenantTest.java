package io.quorumlb.node.access;

import static io.quorumlb.node.access.NodeWithRoles.failed;
import static io.quorumlb.node.api.ApiCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.quorumlb.ca.CaException;
import io.quorumlb.ca.CertificateUse;
import io.quorumlb.ca.Subject;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.proto.v1.AccessProto;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tenant role through the API. In the requests, OWN stands for the label of the tenant's selector. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantTest {
    private static final String OBJECTS = """
            site {
              segments {name: 'lan' prefix: '10.20.0.0/24' gateways {node: 'n1' address: '10.20.0.251'} OWN}
              pools {name: 'theirs' monitor {type: MONITOR_TYPE_HTTP path: '/' headers {key: 'Authorization' value: 'hunter2'}}}
              pools {name: 'ours' OWN}
              pools {name: 'source' OWN}
              pools {name: 'mirror' follow: 'source' port: 81}
              pools {name: 'spare' OWN}
              members {pool: 'theirs' name: 'm' segment: 'lan' address: '10.20.0.2:80' OWN}
              members {pool: 'ours' name: 'm' segment: 'lan' address: '10.20.0.3:80' OWN}
              members {pool: 'ours' name: 'guest' segment: 'lan' address: '10.20.0.4:80'}
              members {pool: 'source' name: 'm' segment: 'lan' address: '10.20.0.5:80' OWN}
              members {pool: 'source' name: 'off' segment: 'lan' address: '10.20.0.6:80' admin: ADMIN_STATE_DRAINED OWN}
              pools {name: 'db' forwarding: FORWARDING_DIRECT monitor {type: MONITOR_TYPE_TCP}}
              members {pool: 'db' name: 'm' segment: 'lan' address: '10.20.0.7:6379'}
              members {pool: 'db' name: 'other' segment: 'lan' address: '10.20.0.8:6379'}
              pools {name: 'shared' OWN}
              members {pool: 'shared' name: 'm' segment: 'lan' address: '10.20.0.8:80' OWN}
              pools {name: 'near' OWN}
              members {pool: 'near' name: 'm' segment: 'lan' address: '10.20.0.7:80' static_mac: '02:00:00:00:00:07' OWN}
              segments {name: 'edge' prefix: '10.10.0.0/24' gateways {node: 'n1' address: '10.10.0.251'}}
              pools {name: 'proxies' forwarding: FORWARDING_SOURCE_NAT OWN}
              members {pool: 'proxies' name: 'n1' segment: 'edge' address: '10.10.0.11:30080' OWN}
              pools {name: 'wide' forwarding: FORWARDING_SOURCE_NAT OWN}
              listeners {name: 'wide' vip: '198.51.100.4' protocol: PROTOCOL_TCP all_ports: true pool: 'wide' OWN}
              listeners {name: 'lent' vip: '198.51.100.9' protocol: PROTOCOL_UDP port: 53 pool: 'wide' OWN}
              load_balancers {name: 'theirs' vip: '198.51.100.1'}
              load_balancers {name: 'ours' vip: '198.51.100.2' OWN}
              listeners {name: 'guest' load_balancer: 'ours' protocol: PROTOCOL_UDP port: 53 pool: 'theirs'}
              listeners {name: 'theirs' vip: '198.51.100.3' protocol: PROTOCOL_TCP all_ports: true pool: 'theirs'
                         when_empty: EMPTY_POLICY_FALLBACK_POOL fallback_pool: 'spare'}
            }
            """;

    private NodeWithRoles site;
    private Channel admin;
    private Channel tenant;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, GeneralSecurityException {
        site = new NodeWithRoles(directory);
        admin = site.as("admin").getChannel();
        tenant = site.node.api(site.anonymous(), NodeWithRoles.TENANT_TOKEN).getChannel();
        write(admin, "Apply", OBJECTS);
    }

    @AfterAll
    void stop() {
        site.close();
    }

    private static void write(Channel caller, String method, String request) {
        call(
                caller,
                method,
                request.replace(" OWN", " labels {key: 'team' value: 'a'}")
                        .replace(" WEB", " name: 'x' protocol: PROTOCOL_TCP port: 80"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CreatePool      | pool {name: 'x'}                                                 | give pools[x] the labels {}
            CreatePool      | pool {name: 'x' follow: 'theirs' port: 82 OWN}                   | refers to pools[theirs]
            Apply           | site {pools {name: 'theirs' OWN}}                                | delete pools[theirs]
            Apply           | site {pools {name: 'theirs' OWN}} dry_run: true                  | delete pools[theirs]
            Apply           | site {segments {name: 'x' prefix: '10.30.0.0/24' OWN}}           | change segments
            Apply           | prune: true                                                      | cannot change
            SetLabels       | kind: OBJECT_KIND_POOL name: 'theirs' OWN                        | delete pools[theirs]
            SetLabels       | kind: OBJECT_KIND_POOL name: 'ours'                              | give pools[ours] the labels {}
            SetLabels       | kind: OBJECT_KIND_SEGMENT name: 'lan' OWN                        | change segments
            CreateService   | service {name: 'x' vip: '10.20.0.109:80'}                       | the labels {}
            UpdateService   | service {name: 'db' vip: '10.20.0.109:80' OWN}                  | [db
            DeleteService   | name: 'theirs'                                                   | listeners[theirs]
            DeleteListener  | name: 'theirs'                                                   | listeners[theirs]
            DeleteCascade   | kind: OBJECT_KIND_POOL name: 'ours'                              | members[ours/guest]
            DeleteCascade   | kind: OBJECT_KIND_POOL name: 'spare'                             | listeners[theirs]
            DeleteCascade   | kind: OBJECT_KIND_LOAD_BALANCER name: 'ours'                     | listeners[guest]
            SetLoadBalancer | name: 'ours' state: LOAD_BALANCER_STATE_DISABLED                 | shares a VIP with listeners[guest]
            DrainMember     | pool: 'theirs' member: 'm'                                       | members[theirs/m]
            DrainMember     | pool: 'source' member: 'm'                                       | members[mirror/m]
            DeleteMember    | pool: 'source' member: 'm'                                       | members[mirror/m]
            UpgradePool     | pool: 'theirs' slots: 512                                        | pools[theirs]
            CreateListener  | listener { WEB vip: '198.51.100.9' pool: 'mirror' OWN}           | refers to pools[mirror]
            CreateListener  | listener { WEB vip: '198.51.100.3' pool: 'ours' OWN}             | shares a VIP with listeners[theirs]
            CreateListener  | listener { WEB load_balancer: 'theirs' pool: 'ours' OWN}         | refers to load_balancers[theirs]
            CreateListener  | listener { WEB vip: '198.51.100.9' pool: 'ours' when_empty: EMPTY_POLICY_FALLBACK_POOL fallback_pool: 'mirror' OWN} | refers to pools[mirror]
            HoldMember      | pool: 'ours' member: 'guest' held_as: HELD_AS_DOWN duration_millis: 9000       | members[ours/guest]
            CreateMember    | member {pool: 'theirs' name: 'x' segment: 'lan' address: '10.20.0.9:80' OWN}   | members[theirs/x]
            CreateMember    | member {pool: 'ours' name: 'x' segment: 'lan' address: '10.20.0.9:80' static_mac: '02:00:00:00:00:01' OWN} | static MAC
            CreatePool | pool {name: 'x' forwarding: FORWARDING_TUNNEL monitor {type: MONITOR_TYPE_TCP} OWN} | tunnel
            CreateLoadBalancer | load_balancer {name: 'x' vip: '10.20.0.109' overflow {senders: '10.1.0.1'} OWN} | overflow
            DrainMember     | pool: 'source' member: 'off' deadline_millis: 9000 final_action: DRAIN_ACTION_DELETE | members[mirror/off]
            CreateMember    | member {pool: 'ours' name: 'x' segment: 'lan' address: '10.20.0.7:6379' OWN}   | belongs to members[db/m]
            CreatePool      | pool {name: 'x' follow: 'shared' port: 6379 OWN}                 | belongs to members[db/other]
            SetHealthMonitor | pool: 'near' monitor {type: MONITOR_TYPE_TCP port: 6379}        | belongs to members[db/m]
            CreateListener  | listener { WEB vip: '198.51.100.9' pool: 'near' member_port: 6379 OWN}         | belongs to members[db/m]
            CreateListener  | listener {name: 'x' protocol: PROTOCOL_TCP all_ports: true vip: '198.51.100.9' pool: 'near' OWN} | belongs to members[db/m]
            CreateListener  | listener { WEB vip: '198.51.100.9' pool: 'spare' member_port: 6379 when_empty: EMPTY_POLICY_FALLBACK_POOL fallback_pool: 'near' OWN} | belongs to members[db/m]
            DeleteMember    | pool: 'near' member: 'm'                                         | also applies to members[db/m]
            DrainMember     | pool: 'near' member: 'm' deadline_millis: 9000 final_action: DRAIN_ACTION_DELETE | also applies to members[db/m]
            CreateListener  | listener { WEB vip: '203.0.113.9' pool: 'ours' OWN}              | outside every segment
            CreateLoadBalancer | load_balancer {name: 'x' vip6: '2001:db8::9' OWN}             | outside every segment
            CreateService   | service {name: 'x' vip: '203.0.113.9:80' OWN}                    | outside every segment
            Apply           | site {load_balancers {name: 'x' vip: '203.0.113.9' OWN}} dry_run: true | outside every segment
            Undo            | revision: 1                                                      | requires role operator
            DryRun          | create_segment {}                                                | requires role
            DryRun          | drain_member {pool: 'db' member: 'm'}                            | lacks those labels
            StepMemberRun   | step {run: 'a' action: RUN_ACTION_CLAIM members: 'db/m'}         | lacks those labels
            LinearizableRead | backup {}                                                       | requires role deployer
            """)
    void requestBeyondTheSelectorIsDeniedAndChangesNothing(String method, String request, String expected) {
        Model before = site.node.configured();
        String message = String.valueOf(failed(Code.PERMISSION_DENIED, () -> write(tenant, method, request))
                .getMessage());
        assertTrue(message.contains(expected), message);
        assertEquals(before, site.node.configured());
    }

    @Test
    void inferenceWorksForATenantAndStaysInsideItsSelector() {
        String service = """
                pools {name: 'flat' OWN}
                members {pool: 'flat' name: 'm' address: '10.20.0.93:80' OWN}
                listeners { WEB vip: '10.20.0.50' pool: 'flat' OWN}
                """;
        write(tenant, "Apply", "site {%s} dry_run: true".formatted(service));

        write(admin, "Apply", "site {pools {name: 'idle'} members {pool: 'idle' name: 'm' address: '10.20.0.94:80'}}");
        Model before = site.node.configured();
        failed(
                Code.PERMISSION_DENIED,
                () -> write(tenant, "CreateListener", "listener { WEB vip: '10.20.0.50' pool: 'idle' OWN}"));
        assertEquals(before, site.node.configured());
    }

    @Test
    void rpcWithoutTheOptionIsDenied() {
        RequiredRoleTest.methods()
                .filter(method -> method.getOptions().getExtension(AccessProto.requiredRole) != Role.ROLE_VIEWER)
                .filter(method -> !method.getOptions().getExtension(AccessProto.tenantAllowed))
                .forEach(method -> failed(Code.PERMISSION_DENIED, () -> call(tenant, method.getName(), "")));
    }

    @Test
    void operatorAddsAPortToAServiceButCannotRemoveOne() throws IOException {
        Channel operator = site.as("operator").getChannel();
        String onePort = "service {name: 'imap' vip: '198.51.100.78:143'}";
        write(operator, "CreateService", onePort);
        write(operator, "UpdateService", "service {name: 'imap' vip: '198.51.100.78:143,993'}");

        write(operator, "UpdateService", onePort + " dry_run: true");
        failed(Code.PERMISSION_DENIED, () -> write(operator, "UpdateService", onePort));
        assertTrue(site.node.configured().listener("imap.993").isPresent());

        write(admin, "UpdateService", onePort);
        assertTrue(site.node.configured().listener("imap.993").isEmpty());
        write(admin, "DeleteService", "name: 'imap'");
    }

    @Test
    void tenantUsesAVipOutsideTheSegmentsThatAnOperatorGaveIt() {
        write(admin, "CreateService", "service {name: 'given' vip: '203.0.113.7:80' OWN}");
        write(tenant, "UpdateService", "service {name: 'given' vip: '203.0.113.7:80,443' OWN}");
        write(tenant, "DeleteService", "name: 'given'");
    }

    /** 10.10.0.11 is the node's address on the uplink, which the committed membership does not have. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CreateMember     | member {pool: 'proxies' name: 'x' segment: 'edge' address: '10.10.0.11:7401' OWN}
            CreateListener   | listener { WEB vip: '10.20.0.109' pool: 'proxies' member_port: 7402 OWN}
            SetHealthMonitor | pool: 'proxies' monitor {type: MONITOR_TYPE_TCP port: 7480}
            CreatePool       | pool {name: 'x' follow: 'proxies' port: 7403 OWN}
            CreateService    | service {name: 'x' vip: '10.20.0.109:80,81:7401' members {address: '10.10.0.11:81'} OWN}
            Apply            | site {listeners { WEB vip: '10.20.0.109' pool: 'proxies' member_port: 7401 OWN}}
            """)
    void noCallerReachesAClusterPort(String method, String request) {
        for (Channel caller : List.of(tenant, admin)) {
            String message = String.valueOf(failed(Code.INVALID_ARGUMENT, () -> write(caller, method, request))
                    .getMessage());
            assertTrue(message.contains("of a node belong to the cluster"), message);
        }
    }

    @Test
    void tenantManagesItsService() {
        write(tenant, "CreateService", "service {name: 'mail' vip: '10.20.0.177:25,587' OWN}");
        write(tenant, "UpdateService", "service {name: 'mail' vip: '10.20.0.177:25' OWN}");
        write(tenant, "DeleteService", "name: 'mail'");
    }

    @Test
    void tenantManagesItsObjectsUntilTheyAreRelabelled() {
        write(tenant, "Apply", """
                site {
                  pools {name: 'app' UNIT}
                  members {pool: 'app' name: 'm' segment: 'lan' address: '10.20.0.20:80' UNIT}
                  load_balancers {name: 'app' vip: '10.20.0.120' UNIT}
                  listeners { WEB load_balancer: 'app' pool: 'app' UNIT}
                }
                """.replace("UNIT", "OWN labels {key: 'unit' value: 'app'}"));
        write(tenant, "HoldMember", "pool: 'app' member: 'm' held_as: HELD_AS_UP duration_millis: 9000");
        write(
                tenant,
                "DrainMember",
                "pool: 'app' member: 'm' deadline_millis: 900000 final_action: DRAIN_ACTION_DELETE");
        write(tenant, "Apply", "prune: true label_selector: 'team=a,unit=app'");
        assertTrue(site.node.configured().pool("app").isEmpty());

        write(tenant, "CreatePool", "pool {name: 'lent' OWN}");
        write(admin, "SetLabels", "kind: OBJECT_KIND_POOL name: 'lent'");
        failed(Code.PERMISSION_DENIED, () -> write(tenant, "DeletePool", "name: 'lent'"));
    }

    @Test
    void tenantMayShareAHostAndKeepsAnOverlapThatAnOperatorMade() {
        write(tenant, "CreatePool", "pool {name: 'granted' OWN}");
        write(
                tenant,
                "CreateMember",
                "member {pool: 'granted' name: 'a' segment: 'lan' address: '10.20.0.8:8080' OWN}");
        write(admin, "CreateMember", "member {pool: 'db' name: 'lent' segment: 'lan' address: '10.20.0.30:80'}");
        write(admin, "CreateMember", "member {pool: 'granted' name: 'b' segment: 'lan' address: '10.20.0.30:80' OWN}");
        write(tenant, "SetHealthMonitor", "pool: 'granted' monitor {type: MONITOR_TYPE_TCP port: 8081}");
        write(tenant, "DrainMember", "pool: 'granted' member: 'b'");
        write(tenant, "HoldMember", "pool: 'source' member: 'm' held_as: HELD_AS_UP duration_millis: 9000");
    }

    @Test
    void tenantReadsForeignObjectsWithoutSecrets() {
        String exported = call(tenant, "Export", "").toString();
        assertTrue(exported.contains("theirs"), exported);
        assertFalse(exported.contains("hunter2"), exported);
    }

    @Test
    void certificateCarriesTheSelectorIntoTheAuditLog() throws Exception {
        Subject subject = Subject.of("carl", CertificateUse.TENANT, List.of()).confinedTo("team=a,example.org/x=1+2");
        site.ca.issue("carl", subject.principal().getName());
        Channel carl = site.as("carl").getChannel();
        failed(Code.PERMISSION_DENIED, () -> write(carl, "CreatePool", "pool {name: 'carl' OWN}"));
        write(carl, "CreatePool", "pool {name: 'carl' OWN labels {key: 'example.org/x' value: '1+2'}}");
        List<AuditRecord> records = site.audit(
                        ListAuditRecordsRequest.newBuilder().setCaller("carl"))
                .getRecordsList();
        assertEquals(2, records.size());
        for (AuditRecord record : records) {
            assertEquals(Role.ROLE_TENANT, record.getRole());
            assertEquals(subject.selector(), record.getSelector());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            none  | OU=quorumlb-tenant
            wide  | OU=quorumlb-admin, OU="selector:team=a"
            twice | OU=quorumlb-tenant, OU="selector:team=a", OU="selector:team=b"
            """)
    void certificateWithAnUnclearSelectorIsRejected(String name, String units) throws Exception {
        site.ca.issue(name, "CN=x, " + units);
        Channel caller = site.as(name).getChannel();
        failed(Code.UNAUTHENTICATED, () -> call(caller, "ListPools", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "team", "!team", "team!=a", "team=a,", "Team=a"})
    void selectorNeedsLabelsWithValues(String selector) {
        assertThrows(
                IllegalArgumentException.class,
                () -> TokenFile.parse("t tenant %s %s".formatted("0".repeat(64), selector)));
        assertThrows(
                CaException.class,
                () -> Subject.of("t", CertificateUse.TENANT, List.of()).confinedTo(selector));
    }

    @Test
    void otherRolesCannotHaveASelector() {
        assertThrows(
                IllegalArgumentException.class, () -> TokenFile.parse("t admin %s team=a".formatted("0".repeat(64))));
        assertThrows(
                CaException.class,
                () -> Subject.of("t", CertificateUse.ADMIN, List.of()).confinedTo("team=a"));
    }

    @Test
    void tenantOwnsItsNewMemberAndSelectsNoGuest() {
        write(tenant, "CreatePool", "pool {name: 'mixed' OWN}");
        write(admin, "CreateMember", "member {pool: 'mixed' name: 'guest' segment: 'lan' address: '10.20.0.41:80'}");
        write(tenant, "CreateMember", "member {pool: 'mixed' name: 'own' segment: 'lan' address: '10.20.0.42:80'}");

        write(tenant, "ChangeMembers", "selector {pool: 'mixed' label_selector: 'team=a'} drain {}");
    }
}
