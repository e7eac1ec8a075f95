package io.quorumlb.node.setup;

import io.quorumlb.ovs.ovsdb.BridgeEditor;
import io.quorumlb.ovs.ovsdb.DatabaseChange;
import io.quorumlb.ovs.ovsdb.SwitchLayout;
import io.quorumlb.ovs.unixctl.ControlSocket;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A connection to the switch's database, with a copy of its configuration that is refreshed after each change. Not
 * thread-safe.
 */
final class OvsdbSession implements AutoCloseable {
    /** A switch that starts with many ports is busy for seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final NetworkSettings settings;
    private BridgeEditor editor;
    private SwitchLayout layout;

    private OvsdbSession(NetworkSettings settings, BridgeEditor editor) throws IOException {
        this.settings = settings;
        this.editor = editor;
        this.layout = editor.read();
    }

    /** Connects to the switch's database. */
    static OvsdbSession open(NetworkSettings settings) throws IOException {
        BridgeEditor editor = connect(settings);
        try {
            return new OvsdbSession(settings, editor);
        } catch (IOException e) {
            editor.close();
            throw e;
        }
    }

    private static BridgeEditor connect(NetworkSettings settings) throws IOException {
        return BridgeEditor.open(settings.rundir().resolve("db.sock"), settings.bridge(), TIMEOUT);
    }

    /** Reconnects after a restart of the database. */
    void reconnect() throws IOException {
        editor.close();
        editor = connect(settings);
        layout = editor.read();
    }

    SwitchLayout layout() {
        return layout;
    }

    /** Applies the changes atomically and waits until the switch has processed them. */
    void change(DatabaseChange... changes) throws IOException {
        try {
            editor.change(List.of(changes));
        } finally {
            layout = editor.read();
        }
    }

    /** Returns a port's undo record; an empty one if the port does not exist. */
    PortUndoRecord undoRecord(String port) {
        return layout.port(port)
                .map(found -> PortUndoRecord.of(found.externalIds()))
                .orElse(PortUndoRecord.NONE);
    }

    void saveUndoRecord(String port, PortUndoRecord undoRecord) throws IOException {
        if (!undoRecord.equals(undoRecord(port))) {
            change(new DatabaseChange.SetPortExternalIds(port, undoRecord.entries()));
        }
    }

    /** Returns the version that the running ovs-vswitchd reports. */
    String runningVersion() throws IOException {
        try (var control = UnixControl.open(ControlSocket.of(settings.rundir(), "ovs-vswitchd"), TIMEOUT)) {
            String line = control.call("version").lines().findFirst().orElse("").strip();
            return line.substring(line.lastIndexOf(' ') + 1);
        } catch (UnixControlException e) {
            throw new IOException("cannot read the switch's version: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        editor.close();
    }
}
