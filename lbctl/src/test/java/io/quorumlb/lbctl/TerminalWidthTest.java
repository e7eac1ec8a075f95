package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.LineWrap;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TerminalWidthTest {
    private static final String LONG = "word ".repeat(30).strip();

    /** Colour implies a terminal. */
    private static Page page(Console.Colour colour, Page.Width form) {
        return new Page(new Console(System.out, System.err, colour, Map.of("COLUMNS", "40")), form);
    }

    @Test
    void proseIsWrappedOnlyOnATerminal() {
        assertEquals(
                LONG + "\n",
                page(Console.Colour.OFF, Page.Width.NORMAL).line(LONG).text());
        assertEquals(
                List.of(39, 36, 36, 36, 6),
                page(Console.Colour.ON, Page.Width.NORMAL)
                        .line(LONG)
                        .text()
                        .lines()
                        .map(String::length)
                        .toList());
    }

    @Test
    void commandsAndAlignedColumnsStayOnOneLine() {
        assertEquals(
                List.of("allow it with", "  'lbctl pool override web --guard disruption',", "  or wait"),
                LineWrap.prose("allow it with 'lbctl pool override web --guard disruption', or wait", 20));
        assertEquals(
                List.of("to go on:", "  lbctl member enable web/be1"),
                LineWrap.prose("to go on: lbctl member enable web/be1", 20));
        for (String line : List.of("  lbnode join " + LONG, "NAME  " + LONG)) {
            assertEquals(List.of(line), LineWrap.prose(line, 20));
        }
    }

    @Test
    void diagnosticIsNotMistakenForACommand() {
        assertEquals(List.of("lbctl: one two", "  three"), LineWrap.prose("lbctl: one two three", 15));
    }

    @Test
    void tableFollowsTheTerminal() {
        Table table = new Table("NAME", "TEXT").truncate("TEXT");
        table.row(Cell.of("a"), Cell.of("x".repeat(200)));

        assertEquals(
                "a     " + "x".repeat(31) + "...",
                page(Console.Colour.ON, Page.Width.NORMAL)
                        .table(table)
                        .text()
                        .lines()
                        .toList()
                        .getLast());
    }

    @Test
    void changeOmitsDefaultsAndFitsEvenInAPipe() {
        var change = ObjectChange.newBuilder()
                .setVerb(ChangeVerb.CHANGE_VERB_CREATE)
                .setKind(ObjectKind.OBJECT_KIND_POOL)
                .setName("web");
        change.addFieldsBuilder().setField("slots").setAfter("1024");
        change.addFieldsBuilder().setField("monitor.path").setAfter("/" + "p".repeat(60));
        change.addFieldsBuilder().setField("monitor.rise").setAfter("5");
        Page normal = page(Console.Colour.OFF, Page.Width.NORMAL);
        Page wide = page(Console.Colour.OFF, Page.Width.WIDE);

        ApplyView.show(change.build(), normal);
        ApplyView.show(change.build(), wide);

        String path = "monitor.path /" + "p".repeat(60);
        assertEquals("create pool web: %s,\n    monitor.rise 5\n".formatted(path), normal.text());
        assertEquals("create pool web: slots 1024, %s, monitor.rise 5\n".formatted(path), wide.text());
    }
}
