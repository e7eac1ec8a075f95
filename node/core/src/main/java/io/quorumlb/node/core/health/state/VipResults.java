package io.quorumlb.node.core.health.state;

import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The VIPs of a direct or tunnel pool at which a member has passed and failed. Both are empty for other pools.
 *
 * @param passed in a {@link MemberProbe}, all present VIPs at which any probe has passed
 * @param failed in a {@link MemberProbe}, those at which every probe has failed
 */
public record VipResults(SortedSet<IpAddress> passed, SortedSet<IpAddress> failed) {
    /** The results of a probe of the member's own address. */
    public static final VipResults NONE = new VipResults(new TreeSet<>(), new TreeSet<>());

    public VipResults {
        passed = Collections.unmodifiableSortedSet(new TreeSet<>(passed));
        failed = Collections.unmodifiableSortedSet(new TreeSet<>(failed));
    }

    /**
     * Returns the first failure, or else the first local error, or else the success with the least evidence or weight. A
     * failure at a VIP on trial counts only if no VIP passes; otherwise it becomes the text of the success.
     *
     * @param attempts one for each VIP, in the same order
     */
    public static ProbeAttempt<ProbeResult> combine(
            List<ProbeTarget.Vip> vips, List<ProbeAttempt<ProbeResult>> attempts) {
        SortedSet<IpAddress> passed = new TreeSet<>();
        SortedSet<IpAddress> failed = new TreeSet<>();
        List<ProbeAttempt<ProbeResult>> counted = new ArrayList<>();
        List<ProbeResult> excused = new ArrayList<>();
        for (int i = 0; i < vips.size(); i++) {
            if (attempts.get(i) instanceof ProbeAttempt.Sent<ProbeResult>(var result)) {
                (result.success() ? passed : failed).add(vips.get(i).address());
                if (!result.success() && vips.get(i).onTrial()) {
                    excused.add(result);
                    continue;
                }
            }
            counted.add(attempts.get(i));
        }
        ProbeAttempt<ProbeResult> worst = (passed.isEmpty() ? attempts : counted)
                .stream().min(Comparator.comparingInt(VipResults::rank)).orElseThrow();
        if (!(worst instanceof ProbeAttempt.Sent<ProbeResult>(var result))) {
            return worst;
        }
        String text =
                result.success() && !excused.isEmpty() ? excused.getFirst().text() : result.text();
        return new ProbeAttempt.Sent<>(result.withText(text).withVips(new VipResults(passed, failed)));
    }

    private static int rank(ProbeAttempt<ProbeResult> attempt) {
        return switch (attempt) {
            case ProbeAttempt.Sent<ProbeResult>(var result) when !result.success() -> 0;
            case ProbeAttempt.NotSent<ProbeResult> _ -> 1;
            case ProbeAttempt.Sent<ProbeResult>(var result) ->
                result.weak() ? 2 : 3 + result.reportedWeight().orElse(TableMember.WEIGHT_MAX + 1);
        };
    }

    /** Returns a member's results after one more probe. A VIP that the probe lacks has left the pool. */
    VipResults after(VipResults probe) {
        if (probe.equals(NONE) || probe.equals(this)) {
            return this;
        }
        SortedSet<IpAddress> ever = new TreeSet<>(probe.passed);
        SortedSet<IpAddress> never = new TreeSet<>();
        probe.failed.forEach(vip -> (passed.contains(vip) ? ever : never).add(vip));
        return new VipResults(ever, never);
    }
}
