package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.GlobalOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UsageTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "-o json| one of: status, top, doctor, trace, events, watch, connection, neigh, service, vip, lb, listener, prefix-list, pool, member, monitor, segment, apply, diff, validate, export, schema, history, undo, audit, cluster, node, webhook, backup, ca, config, completion, maglev, dev",
                "member| one of: list, show, create, set, delete, drain, enable, weight, ramp, hold, release, replace, run, explain, stats",
                "membr list| unknown command 'membr'; did you mean 'member'?",
                "member drian web/be1| unknown command 'drian'; did you mean 'drain'?",
                "pool create web --label site| --label: 'site' is not KEY=VALUE",
                "pool set web --label a=1 --label a=2| --label: duplicate key 'a'",
                "member show web| 'web' is not POOL/MEMBER",
                "lb create shop| VIP",
                "lb set shop --state off| --state: 'off' is not one of [enabled, disabled]",
                "member show| missing argument POOL/MEMBER",
                "member hold web/be1 --down| missing --for TIME",
                "member set web/be1 --weight| missing --weight N",
                "member set web/be1 --wieght=5| unknown option '--wieght'; did you mean '--weight'?",
                "get| unknown command 'get'; the object comes first, as in 'lbctl pool list'",
                "service create z 10.0.0.1:80 10.0.0.2 --vip x| usage: lbctl service create [OPTIONS] NAME VIP:PORT",
                "pool delete web --force| did you mean '--cascade'?",
                "listener create l 10.99.0.10:53 --pool web --protocol tcp,udp| a listener has one protocol",
                "pool list --json| did you mean '-o json'?",
                "member create web/be5 10.20.0.2:80 --pool api| names another pool",
                "drain be1| the object comes first, as in 'lbctl member drain'",
                "listener set l --hash src| 'src' is not one of [five-tuple, source-address, addresses]",
                "pool override web --generation x| --generation: 'x' is not an integer",
                "member drain web| 'web' is not POOL/MEMBER",
                "member drain web/be1 --wait forever| --wait",
                "member weight web/be1| WEIGHT",
                "member weight web/be1 -1| WEIGHT: '-1' is not an integer in 0..1000",
                "member weight web/be1 1001| WEIGHT: '1001' is not an integer in 0..1000",
                "help nosuch| unknown command 'nosuch'; expected one of: status, top, doctor, trace",
                "membr --help| unknown command 'membr'; did you mean 'member'?",
                "member help drian| unknown command 'drian'; did you mean 'drain'?",
                "member weight web/be1 much| 'much' is not an integer",
                "member create be1 10.20.0.2:8080 --segment p2| --pool",
                "pool create web --monitor smtp| 'smtp' is not one of [http, tcp, udp, https, tls, grpc,",
                "monitor| one of: list, show",
                "monitor set web --monitor smtp| 'smtp' is not one of [http, tcp, udp, https, tls, grpc,",
                "monitor set web --expect-hex 0| --expect-hex: '0' is not valid hexadecimal",
                "monitor set web --payload a --payload-hex 61| --payload and --payload-hex are mutually exclusive",
                "pool create web --algorithm 9| 'v9' is not one of [v1, v2]",
                "pool create web --interval 5| --interval: '5' is not a duration in 100ms..60m; expected an integer followed by ms, s or m, for example 5s",
                "pool create web --interval 0s| '0s' is not a duration in 100ms..60m",
                "pool delete web --wait installed| --wait",
                "pool wait web --generation 0| '0' is not an integer of at least 1",
                "pool wait web --generation 1 --revision 2| --generation and --revision are mutually exclusive",
                "pool| one of: list, show, create, set, delete, slots",
                "segment create p2 10.20.0.0/24 --gateway n1| --gateway",
                "listener create l 10.99.0.10 --pool web| --port is required",
                "listener create l fd00::1:80 --pool web| --port is required; or put the address in brackets",
                "cluster status --endpoints n1| for example n1:7403",
                "undo 0| REVISION: '0' is not an integer of at least 1",
                "undo last| REVISION: 'last' is not an integer of at least 1",
                "diff| --file is required",
                "apply| --file is required",
                "diff -f site.yaml --revision 5| --file and --revision are mutually exclusive",
                "audit --limit 5000| --limit: '5000' is not an integer in 0..1000",
                "listener create l 10.99.0.10:999999 --pool web| '999999' is not a port",
                "cluster status --endpoints n1| --endpoints: 'n1' is not HOST:PORT",
                "cluster status --timeout soon| 'soon' is not a duration",
                "cluster status -o xml| --output: 'xml' is not one of [table, wide, json, yaml]",
                "cluster status now| unexpected argument 'now'",
                "cluster status --tls-cert a.crt| --tls-cert and --tls-key must be used together",
                "cluster status --context nil| context 'nil' does not exist",
                "cluster status --token-file /nowhere/token| token file /nowhere/token: no such file",
                "cluster status --tls-ca /nowhere/ca.crt| --tls-ca /nowhere/ca.crt: no such file",
                "pool create web --expect 2000| --expect applies only to udp; for http and https use --expect-status 200-299,401 or --expect-body TEXT",
                "monitor set web --header Host| --header: 'Host' is not NAME:VALUE",
                "monitor set web --method fetch| --method: 'fetch' is not one of [get, head, options, post]",
                "monitor set web --probe-tls maybe| --probe-tls: 'maybe' is not one of [off, system, authority, any]",
                "monitor set web --probe-ca /nowhere/ca.crt| --probe-ca /nowhere/ca.crt: no such file",
                "config| one of: list, show, set-context, use-context, delete-context",
                "config show| no current context",
                "config set-context a/b --endpoints n1:1| CONTEXT 'a/b': expected 1..63 letters",
                "config set-context a| nothing to save",
                "config set-context a --endpoints n1| --endpoints: 'n1' is not HOST:PORT",
                "config use-context a| context 'a' does not exist; create one with 'lbctl config set-context'",
                "audit --since soon| 'soon' is not a duration",
                "trace| PROTOCOL",
                "trace tcp 10.40.0.9:1| VIP[:PORT]",
                "trace icmp 10.40.0.9 10.99.0.10| PROTOCOL must be tcp, udp, sctp or 1..255, got 'icmp'",
                "trace 256 10.40.0.9 10.99.0.10| PROTOCOL must be tcp, udp, sctp or 1..255, got '256'",
                "trace 0 10.40.0.9 10.99.0.10| PROTOCOL must be tcp, udp, sctp or 1..255, got '0'",
                "trace tcp 10.40.0.9 10.99.0.10:80| CLIENT: '10.40.0.9' must include a port, 1..65535, as in 10.40.0.9:12345",
                "trace udp 10.40.0.9:1 fd00:99::10| VIP: 'fd00:99::10' must include a port",
                "trace tcp 10.40.0.9:0 10.99.0.10:80| CLIENT: the port must be 1..65535, got '0'",
                "trace tcp 10.40.0.9:1 10.99.0.10:65536| VIP: the port must be 1..65535, got '65536'",
                "trace tcp [fd00::1]x 10.99.0.10:80| CLIENT: '[fd00::1]x' must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT",
                "trace tcp 10.40.0:1 10.99.0.10:80| CLIENT: ",
                "trace 47 10.40.0.9:1 10.99.0.10| CLIENT: '10.40.0.9:1' must not include a port: protocol 47 has no ports",
                "trace tcp 10.40.0.9:1 [fd00:99::10]:80| 10.40.0.9 and fd00:99::10 must have the same address family",
            })
    void invalidCommandLinesAreUsageErrorsAndSendNoRequest(String line, String part) {
        CommandResult ran =
                CommandResult.line(line).endsWith(ExitCode.USAGE).prints(part).writes("");
        assertTrue(ran.err().lines().allMatch(output -> output.startsWith("lbctl: ")), ran.err());
    }

    @ParameterizedTest
    @CsvSource({
        "help, lbctl [",
        "help member, lbctl member [",
        "member help, lbctl member [",
        "help member drain, lbctl member drain [",
        "member help drain, lbctl member drain ["
    })
    void helpIsAlsoASubcommand(String line, String usage) {
        CommandResult ran = CommandResult.line(line).endsWith(ExitCode.SUCCESS);
        assertTrue(ran.out().startsWith("Usage: " + usage), ran.out());
    }

    @Test
    void noArgumentsPrintTheHelpAsAnError() {
        CommandResult result = CommandResult.line("").endsWith(ExitCode.USAGE).writes("");
        assertEquals(CommandResult.line("--help").out(), result.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1;n2", "[fd00:: 2]:7403"})
    void wrongVariableIsNamed(String endpoints) {
        CommandResult.with(Map.of(GlobalOptions.ENDPOINTS_VARIABLE, endpoints), Console.Colour.OFF, "cluster status")
                .endsWith(ExitCode.USAGE)
                .prints("LBCTL_ENDPOINTS: '%s' is not HOST:PORT".formatted(endpoints));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "member --help", "member drain --help", "pool create -h"})
    void helpGoesToStandardOutputAndSucceeds(String line) {
        CommandResult ran = CommandResult.line(line).endsWith(ExitCode.SUCCESS);
        assertTrue(ran.out().startsWith("Usage: lbctl"), ran.out());
        assertEquals("", ran.err());
    }

    @Test
    void versionIsPrinted() {
        assertTrue(
                CommandResult.line("--version").endsWith(ExitCode.SUCCESS).out().startsWith("lbctl "));
    }

    @Test
    void globalOptionsMayPrecedeOrFollowTheSubcommand() {
        try (var node = new FakeNode().answers("ListPools", ObjectSamples.pools())) {
            String options = " --endpoints " + node.endpoint() + " --timeout 60s -o json ";
            String before = CommandResult.line(options + "pool list")
                    .endsWith(ExitCode.SUCCESS)
                    .out();
            String between = CommandResult.line("pool" + options + "list")
                    .endsWith(ExitCode.SUCCESS)
                    .out();
            String after = CommandResult.line("pool list" + options)
                    .endsWith(ExitCode.SUCCESS)
                    .out();
            assertTrue(before.startsWith("{"), before);
            assertEquals(before, between);
            assertEquals(before, after);
        }
    }

    @Test
    void optionWinsOverTheVariable() {
        try (var node = new FakeNode().answers("ListPools", ObjectSamples.pools())) {
            CommandResult.with(
                            Map.of(GlobalOptions.ENDPOINTS_VARIABLE, "127.0.0.1:1"),
                            Console.Colour.OFF,
                            "pool list --endpoints " + node.endpoint())
                    .endsWith(ExitCode.SUCCESS);
        }
    }
}
