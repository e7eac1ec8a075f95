package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;

/** Objects that a test creates with lbctl. Closing deletes them in reverse order. */
final class ScratchObjects implements AutoCloseable {
    private final Container node;
    private final List<List<String>> undo = new ArrayList<>();

    ScratchObjects(Lab lab) {
        node = lab.container("n1");
    }

    Container.Output lbctl(String... arguments) {
        // Allow for a busy host.
        List<String> command = new ArrayList<>(List.of("lbctl", "--timeout", "30s"));
        command.addAll(List.of(arguments));
        return node.exec(command.toArray(String[]::new));
    }

    /** Creates an object. For a member, the name is POOL/MEMBER and the arguments repeat the member's name. */
    void create(String noun, String name, String... arguments) {
        List<String> command = new ArrayList<>(List.of(noun, "create"));
        if (!noun.equals("member")) {
            command.add(name);
        }
        command.addAll(List.of(arguments));
        Container.Output made = lbctl(command.toArray(String[]::new));
        assertEquals(0, made.status(), command + ": " + made.err());
        undo.add(List.of(noun, "delete", name));
    }

    void undoLast() {
        assertEquals(0, lbctl(undo.removeLast().toArray(String[]::new)).status());
    }

    @Override
    public void close() {
        while (!undo.isEmpty()) {
            lbctl(undo.removeLast().toArray(String[]::new));
        }
    }
}
