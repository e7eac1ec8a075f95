package io.quorumlb.storm.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorumlb.proto.v1.WatchResponse;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Converts events to and from JSON. An API message is an object with one key, its type, and its proto3 JSON. */
final class EventJson {
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addModule(new SimpleModule()
                    .addSerializer(Message.class, new MessageSerializer())
                    .addDeserializer(Message.class, new MessageDeserializer<>(Message.class))
                    .addDeserializer(WatchResponse.class, new MessageDeserializer<>(WatchResponse.class)))
            .changeDefaultPropertyInclusion(inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_ABSENT))
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    private static final ObjectWriter WRITER = MAPPER.writerFor(Event.class);
    private static final ObjectReader READER = MAPPER.readerFor(Event.class);

    private EventJson() {}

    /** Returns the event as one line, without the line break. */
    static String format(Event event) {
        return WRITER.writeValueAsString(event);
    }

    /** Parses one line, or throws a {@link tools.jackson.core.JacksonException}. */
    static Event parse(String line) {
        Event event = READER.readValue(line);
        if (event == null) {
            throw MismatchedInputException.from((JsonParser) null, Event.class, "null is not an event");
        }
        return event;
    }

    /** Returns the format version that a first line declares, or 0. */
    static int version(String line) {
        return MAPPER.readTree(line).path("version").asInt(0);
    }

    private static final class MessageSerializer extends ValueSerializer<Message> {
        @Override
        public void serialize(Message message, JsonGenerator out, SerializationContext context) {
            try {
                out.writeStartObject();
                out.writeName(message.getDescriptorForType().getName());
                out.writeRawValue(PRINTER.print(message));
                out.writeEndObject();
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException("cannot write the message as JSON", e);
            }
        }
    }

    private static final class MessageDeserializer<M extends Message> extends ValueDeserializer<M> {
        private final Class<M> type;

        MessageDeserializer(Class<M> type) {
            this.type = type;
        }

        @Override
        public M deserialize(JsonParser in, DeserializationContext context) {
            JsonNode wrapper = context.readTree(in);
            String name = wrapper.propertyNames().stream().findFirst().orElse("");
            try {
                Message.Builder builder =
                        (Message.Builder) Class.forName(WatchResponse.class.getPackageName() + "." + name)
                                .asSubclass(type)
                                .getMethod("newBuilder")
                                .invoke(null);
                PARSER.merge(wrapper.path(name).toString(), builder);
                return type.cast(builder.build());
            } catch (ReflectiveOperationException | ClassCastException | InvalidProtocolBufferException e) {
                return context.reportInputMismatch(type, "not a valid API message '%s': %s", name, e.getMessage());
            }
        }
    }
}
