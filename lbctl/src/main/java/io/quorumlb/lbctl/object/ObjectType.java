package io.quorumlb.lbctl.object;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Spec;

/**
 * One kind of configuration object: its names, its list RPC and its table. The {@code list}, {@code show} and {@code
 * set} commands of that kind are built from it.
 *
 * @param <R> the response of the list RPC; it must have the fields {@code revision} and {@code next_page_token}
 * @param <T> the object
 */
public abstract class ObjectType<R extends Message, T extends Message> {
    private final String noun;
    private final String command;
    private final String label;
    private final String example;

    /**
     * Creates the type.
     *
     * @param noun the name in prose, for example {@code load balancer}
     * @param command the name of its command group
     * @param label the {@code paramLabel} of an object name, which selects its {@linkplain ObjectNames completion}
     * @param example an object name for the examples
     */
    protected ObjectType(String noun, String command, String label, String example) {
        this.noun = noun;
        this.command = command;
        this.label = label;
        this.example = example;
    }

    /** Calls the list RPC. An empty name or selector matches all objects. */
    protected abstract R list(ControlServiceBlockingStub stub, String name, String selector, String pageToken);

    /** Returns the objects in a response. */
    protected abstract List<T> objects(R response);

    /** Returns the table of the objects. */
    protected abstract Table table(List<T> objects);

    /** Returns the object as {@code show} prints it, with any defaults that the API leaves unset. */
    protected T withDefaults(T object) {
        return object;
    }

    /** Returns the objects as {@code list} prints them, with the values that are in effect. */
    protected List<T> effective(R response) {
        return objects(response);
    }

    /** Returns the lines that {@code show} prints for an object of the response. */
    protected ObjectFields fields(R response, T object) {
        return new ObjectFields().add(withDefaults(object));
    }

    /** Adds the state that {@code show} prints below the object's fields. */
    protected void showState(R response, Page page) {}

    /** Reads one object and writes its updated form as one revision. */
    public ExitCode update(Session session, String name, UnaryOperator<T> update) {
        return session.change(stub -> list(stub, name, "", ""), current -> {
            T before = ObjectUpdate.only(objects(current));
            return write(new ObjectUpdate<>(before, update.apply(before), (Long) field(current, "revision")));
        });
    }

    /** Returns the call that writes an update. */
    protected Function<ControlServiceBlockingStub, ApplyResponse> write(ObjectUpdate<T> update) {
        return update::apply;
    }

    /** Returns the {@code list} command. */
    public SessionCommand listCommand() {
        return new ListCommand();
    }

    /** Returns the {@code show} command. */
    public SessionCommand showCommand() {
        return new ShowCommand();
    }

    @Command
    private final class ListCommand implements SessionCommand {
        @Mixin
        private final SelectorOption selection = new SelectorOption();

        @Spec
        @SuppressWarnings("UnusedMethod") // called by picocli
        void describe(CommandSpec spec) {
            spec.usageMessage()
                    .description("List %ss.".formatted(noun))
                    .footer(
                            "lbctl %s list".formatted(command),
                            "# Filter by label and show all columns",
                            "lbctl %s list -l team=shop -o wide".formatted(command));
        }

        @Override
        public ExitCode run(Session session) {
            session.showAll(
                    PagedList.of((stub, token) -> list(stub, "", selection.selector(), token), page ->
                            (String) field(page, "next_page_token")),
                    (response, page) -> page.table(table(effective(response))));
            return ExitCode.SUCCESS;
        }
    }

    @Command
    private final class ShowCommand implements SessionCommand {
        private final PositionalParamSpec name = PositionalParamSpec.builder()
                .type(String.class)
                .index("0")
                .required(true)
                .paramLabel(label)
                .description("Name of the %s.".formatted(noun))
                .build();

        @Spec
        @SuppressWarnings("UnusedMethod") // called by picocli
        void describe(CommandSpec spec) {
            spec.addPositional(name)
                    .usageMessage()
                    .description("Show all fields of a %s.".formatted(noun))
                    .footer("lbctl %s show %s".formatted(command, example));
        }

        @Override
        public ExitCode run(Session session) {
            session.show(stub -> list(stub, name.getValue(), "", ""), (response, page) -> {
                objects(response).forEach(object -> fields(response, object).show(page));
                showState(response, page);
            });
            return ExitCode.SUCCESS;
        }
    }

    private static Object field(Message message, String name) {
        return message.getField(message.getDescriptorForType().findFieldByName(name));
    }
}
