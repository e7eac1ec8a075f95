package io.quorumlb.lbctl;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/** Resolves test names; of the addresses of {@link #NAME}, the first has no listener. Registered in META-INF/services. */
public final class SeveralAddresses extends InetAddressResolverProvider {
    static final String NAME = "several.test";

    /** Has one address of each family. */
    static final String MEMBER = "member.test";

    @Override
    public InetAddressResolver get(Configuration configuration) {
        InetAddressResolver others = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
                return switch (host) {
                    case NAME -> Stream.of(InetAddress.ofLiteral("127.0.0.9"), InetAddress.ofLiteral("127.0.0.1"));
                    case MEMBER ->
                        Stream.of(InetAddress.ofLiteral("2001:db8::21"), InetAddress.ofLiteral("192.0.2.21"));
                    case "unknown.test" -> throw new UnknownHostException(host);
                    default -> others.lookupByName(host, policy);
                };
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return others.lookupByAddress(address);
            }
        };
    }

    @Override
    public String name() {
        return "one name more";
    }
}
