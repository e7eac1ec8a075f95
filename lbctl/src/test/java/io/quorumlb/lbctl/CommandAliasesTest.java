package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandAliasesTest {
    private static String rewrite(String line) {
        return String.join(" ", CommandTree.rewrite(line.split(" ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member add web/be5 10.0.0.5:80   | member create web/be5 10.0.0.5:80
            service rm web                   | service delete web
            node create n4                   | node add n4
            node delete n4                   | node remove n4
            prefix-list rm office 10.0.0.1   | prefix-list remove office 10.0.0.1
            prefix-list del office           | prefix-list delete office
            pools                            | pool list
            pools -o json                    | pool list -o json
            pools --help                     | pool --help
            -o json backends ls              | -o json member list
            pool --timeout 5s edit web       | pool --timeout 5s set web
            get pools                        | pool list
            get pool web                     | pool show web
            get svc -o wide                  | service list -o wide
            create pool web                  | pool create web
            drain web/be1                    | member drain web/be1
            disable web/be1                  | member drain web/be1
            node drain n2 --force            | node maintenance on n2 --force
            lb disable shop                  | lb set --state disabled shop
            pool members web                 | member list web
            cluster info                     | cluster status
            context use prod                 | config use-context prod
            apply site.yaml --dry-run        | apply -f site.yaml --dry-run
            member show web be1              | member show web/be1
            member add web be5 10.0.0.5      | member create web/be5 10.0.0.5
            service stats web                | listener stats web
            plan site.yaml                   | diff -f site.yaml
            pool promote db/b                | pool promote db b
            logs                             | events
            member set-mac web/be1 none      | member set web/be1 --mac none
            member set-mac --wait none a/b c | member set --wait none a/b --mac c
            listener when-empty www -o json reject | listener set www -o json --when-empty reject
            pool min-eligible -- web 2       | pool set web --min-eligible 2
            pool min-eligible web            | pool set web --min-eligible
            pool min-eligible --help         | pool set --help
            pool guards web --panic=30%      | pool set web --panic=30%
            pool guards web --dry-run        | pool show web
            monitor set web --rise 2         | pool set web --rise 2
            cluster nodes n2                 | node list n2
            version                          | --version
            help member add                  | member create --help
            member exec web/be1 -- rm pools  | member run web/be1 -- rm pools
            """)
    void guessIsRewritten(String guess, String command) {
        assertEquals(command, rewrite(guess));
    }

    @ParameterizedTest
    @CsvSource({
        "pool create add",
        "member create be5 10.0.0.5:80 --pool web",
        "member weight web/be1 5",
        "--context pools status",
        "status pools",
        "apply -f a.yaml",
        "frobnicate pools"
    })
    void namesAndValuesAreKept(String line) {
        assertEquals(line, rewrite(line));
    }

    @Test
    void noCommandIsRewritten() {
        HelpTest.tree(new CommandHelp(Lbctl.fullCommandLine().getCommandSpec()))
                .skip(1)
                .map(command -> command.name().substring("lbctl ".length()))
                .forEach(line -> assertEquals(line, rewrite(line)));
    }
}
