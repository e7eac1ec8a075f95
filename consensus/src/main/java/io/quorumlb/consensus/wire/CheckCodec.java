package io.quorumlb.consensus.wire;

import com.google.protobuf.ByteString;
import io.quorumlb.consensus.monitor.DnsQuestion;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.MonitorCheck.Silence;
import io.quorumlb.consensus.monitor.ProbeBytes;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts probe settings. A field is omitted while it has the value that applied before it existed, so that older
 * versions can read the message.
 */
final class CheckCodec {
    private CheckCodec() {}

    static HealthMonitor.Builder toWire(MonitorCheck check) {
        var message = HealthMonitor.newBuilder();
        switch (check) {
            case MonitorCheck.Http http -> fill(message, http);
            case MonitorCheck.Tcp() -> message.setType(MonitorType.MONITOR_TYPE_TCP);
            case MonitorCheck.Icmp() -> message.setType(MonitorType.MONITOR_TYPE_ICMP);
            case MonitorCheck.None() -> message.setType(MonitorType.MONITOR_TYPE_NONE);
            case MonitorCheck.Dns(DnsQuestion question, String expect) ->
                message.setType(MonitorType.MONITOR_TYPE_DNS)
                        .setDnsName(question.name())
                        .setDnsType(question.type())
                        .setDnsExpect(expect);
            case MonitorCheck.Dialogue(var steps, var tls) -> {
                steps.forEach(step -> message.addSteps(step.text()));
                message.setType(tls.isPresent() ? MonitorType.MONITOR_TYPE_TLS : MonitorType.MONITOR_TYPE_TCP);
                tls.ifPresent(_ -> ProbeTlsCodec.fill(message, tls));
            }
            case MonitorCheck.Tls(ProbeTls tls) ->
                ProbeTlsCodec.fill(message.setType(MonitorType.MONITOR_TYPE_TLS), Optional.of(tls));
            case MonitorCheck.Grpc(String service, var tls) ->
                ProbeTlsCodec.fill(
                        message.setType(MonitorType.MONITOR_TYPE_GRPC).setService(service), tls);
            case MonitorCheck.Udp(ProbeBytes payload, ProbeBytes expect, Silence silence) ->
                message.setType(MonitorType.MONITOR_TYPE_UDP)
                        .setPayload(ByteString.copyFrom(payload.copy()))
                        .setExpect(ByteString.copyFrom(expect.copy()))
                        .setSilenceUp(silence == Silence.WEAKLY_UP);
        }
        return message;
    }

    private static void fill(HealthMonitor.Builder message, MonitorCheck.Http http) {
        message.setPath(http.request().path())
                .putAllHeaders(http.request().headers().values())
                .setExpectBody(http.expected().body())
                .setWeightHeader(http.expected().weightHeader());
        if (http.request().method() != HttpMethod.GET) {
            message.setMethod(WireEnums.HTTP_METHOD.toWire(http.request().method()));
        }
        if (!http.expected().statuses().equals(StatusCodes.SUCCESS)) {
            message.setExpectStatus(http.expected().statuses().toString());
        }
        if (http.tls().isPresent()) {
            ProbeTlsCodec.fill(message.setType(MonitorType.MONITOR_TYPE_HTTPS), http.tls());
        } else {
            message.setType(MonitorType.MONITOR_TYPE_HTTP);
        }
    }

    static MonitorCheck fromWire(HealthMonitor message) {
        MonitorType type = message.getType();
        MonitorCheck check = switch (type) {
            case MONITOR_TYPE_HTTP -> http(message, Optional.empty());
            case MONITOR_TYPE_HTTPS -> http(message, Optional.of(ProbeTlsCodec.required(message)));
            case MONITOR_TYPE_TCP ->
                message.getStepsCount() == 0 ? new MonitorCheck.Tcp() : dialogue(message, Optional.empty());
            case MONITOR_TYPE_ICMP -> new MonitorCheck.Icmp();
            case MONITOR_TYPE_NONE -> new MonitorCheck.None();
            case MONITOR_TYPE_DNS ->
                new MonitorCheck.Dns(
                        new DnsQuestion(
                                message.getDnsName(), message.getDnsType().isEmpty() ? "A" : message.getDnsType()),
                        message.getDnsExpect());
            case MONITOR_TYPE_TLS ->
                message.getStepsCount() == 0
                        ? new MonitorCheck.Tls(ProbeTlsCodec.required(message))
                        : dialogue(message, Optional.of(ProbeTlsCodec.required(message)));
            case MONITOR_TYPE_GRPC -> new MonitorCheck.Grpc(message.getService(), ProbeTlsCodec.fromWire(message));
            case MONITOR_TYPE_UDP ->
                new MonitorCheck.Udp(
                        WireField.parse("monitor.payload", message.getPayload().toByteArray(), ProbeBytes::of),
                        WireField.parse("monitor.expect", message.getExpect().toByteArray(), ProbeBytes::of),
                        message.getSilenceUp() ? Silence.WEAKLY_UP : Silence.FAILURE);
            case MONITOR_TYPE_UNSPECIFIED, UNRECOGNIZED ->
                throw WireField.unknownEnum(
                        "monitor.type",
                        type,
                        "MONITOR_TYPE_HTTP, MONITOR_TYPE_HTTPS, MONITOR_TYPE_TCP, MONITOR_TYPE_TLS,"
                                + " MONITOR_TYPE_GRPC, MONITOR_TYPE_UDP, MONITOR_TYPE_ICMP, MONITOR_TYPE_DNS"
                                + " or MONITOR_TYPE_NONE");
        };
        CheckFields.requireApplicable(message);
        return check;
    }

    private static MonitorCheck dialogue(HealthMonitor message, Optional<ProbeTls> tls) {
        List<ProbeStep> steps = new ArrayList<>();
        for (String step : message.getStepsList()) {
            try {
                steps.add(ProbeStep.parse(step));
            } catch (IllegalArgumentException e) {
                throw new InvalidFieldException(
                        "monitor.steps", "monitor.steps: step %d: %s".formatted(steps.size() + 1, e.getMessage()), e);
            }
        }
        return new MonitorCheck.Dialogue(steps, tls);
    }

    private static MonitorCheck http(HealthMonitor message, Optional<ProbeTls> tls) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(
                        WireEnums.HTTP_METHOD.fromWire("monitor.method", message.getMethod()),
                        message.getPath(),
                        new HttpHeaders(new TreeMap<>(message.getHeadersMap()))),
                new ExpectedHttpResponse(
                        message.getExpectStatus().isEmpty()
                                ? StatusCodes.SUCCESS
                                : WireField.parse(
                                        "monitor.expect_status", message.getExpectStatus(), StatusCodes::parse),
                        message.getExpectBody(),
                        message.getWeightHeader()),
                tls);
    }
}
