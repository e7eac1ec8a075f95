package io.quorumlb.ovs.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.OvsTools;
import io.quorumlb.testing.Prerequisites;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class InterfaceSocketsTest {
    @Test
    void keepsReceivingWithoutFreeFileDescriptors() {
        Prerequisites.root();
        assertEquals(
                "4 sockets, in the way: Optional.empty",
                OvsTools.run(List.of(
                                "prlimit",
                                "--nofile=256:256",
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                AtTheFileLimit.class.getName()))
                        .strip());
    }

    /** Looks after its sockets when it can open no other. */
    public static final class AtTheFileLimit {
        private AtTheFileLimit() {}

        /** Prints how many sockets are open after that, and what it names as being in the way. */
        public static void main(String[] arguments) throws IOException {
            // Classes are files here, not parts of one that is open: they are loaded before the files run out.
            var _ = new InterfaceSockets("absent").open();
            var receiver = new InterfaceSockets("lo");
            var before = receiver.open();
            var files = new ArrayList<FileInputStream>();
            try {
                while (before.isEmpty()) {
                    files.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException _) {
                // No more: that was wanted.
            }
            var obstacle = receiver.open();
            int sockets = receiver.channels().size();
            for (FileInputStream file : files) {
                file.close();
            }
            System.out.println(sockets + " sockets, in the way: " + obstacle);
        }
    }
}
