package io.quorumlb.node.access;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.net.PlainText;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Reads who a certificate is for: CN is the name, OU=quorumlb-ROLE the role of a client, OU=quorumlb-node a node. */
final class CertifiedName {
    private static final String ROLE_PREFIX = "quorumlb-";
    private static final String NODE = "quorumlb-node";

    private final String subject;
    private final List<String> names = new ArrayList<>();
    private final List<String> units = new ArrayList<>();

    private CertifiedName(X509Certificate certificate) {
        subject = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
        try {
            for (Rdn rdn : new LdapName(subject).getRdns()) {
                take(rdn);
            }
        } catch (NamingException e) {
            throw unfit("cannot be read: " + PlainText.of(String.valueOf(e.getMessage()), Caller.NAME_MAX));
        }
    }

    /**
     * Returns the caller.
     *
     * @throws IllegalArgumentException saying what the subject lacks
     */
    static Caller of(X509Certificate certificate, String address) {
        var read = new CertifiedName(certificate);
        Role role = read.role();
        return new Caller(read.name(), role, address);
    }

    /**
     * Returns the node.
     *
     * @throws IllegalArgumentException saying what the subject lacks
     */
    static NodeId node(X509Certificate certificate) {
        var read = new CertifiedName(certificate);
        if (!read.units.contains(NODE)) {
            throw read.unfit("is not that of a node: the OU %s expected".formatted(NODE));
        }
        return new NodeId(read.name());
    }

    private String name() {
        if (names.size() != 1) {
            throw unfit("has %d names: one CN expected".formatted(names.size()));
        }
        return names.getFirst();
    }

    private Role role() {
        List<Role> roles = units.stream()
                .map(CertifiedName::role)
                .flatMap(Optional::stream)
                .toList();
        if (roles.size() != 1) {
            throw unfit("has %d roles: one OU of quorumlb-viewer, quorumlb-operator and quorumlb-admin expected"
                    .formatted(roles.size()));
        }
        return roles.getFirst();
    }

    private void take(Rdn rdn) throws NamingException {
        NamingEnumeration<? extends Attribute> attributes = rdn.toAttributes().getAll();
        while (attributes.hasMore()) {
            Attribute attribute = attributes.next();
            for (int i = 0; i < attribute.size(); i++) {
                String value = String.valueOf(attribute.get(i));
                switch (attribute.getID().toUpperCase(Locale.ROOT)) {
                    case "CN" -> names.add(value);
                    case "OU" -> units.add(value);
                    default -> {
                        // Where somebody works does not matter here.
                    }
                }
            }
        }
    }

    private static Optional<Role> role(String unit) {
        for (Role role : Role.values()) {
            if (unit.equals(ROLE_PREFIX + role.word())) {
                return Optional.of(role);
            }
        }
        return Optional.empty();
    }

    private IllegalArgumentException unfit(String what) {
        return new IllegalArgumentException("subject '%s' %s".formatted(PlainText.of(subject, 200), what));
    }
}
