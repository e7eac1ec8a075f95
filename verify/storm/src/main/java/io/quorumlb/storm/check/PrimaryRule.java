package io.quorumlb.storm.check;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** From the admission of a primary to that of its successor, no other member of the pool receives a packet. */
final class PrimaryRule {
    private PrimaryRule() {}

    static List<Finding> check(Run run) {
        List<Finding> findings = new ArrayList<>();
        for (Causes causes : run.listeners) {
            for (Span term : causes.primaries().terms()) {
                List<Contact> contacts = causes.service().poolConnections().stream()
                        .flatMap(connection -> Stream.concat(Contact.first(connection), Contact.last(connection)))
                        .filter(contact -> term.contains(contact.time().from())
                                && term.contains(contact.time().to()))
                        .toList();
                contacts.stream()
                        .filter(contact ->
                                !contact.host().equals(contacts.getFirst().host()))
                        .findFirst()
                        .ifPresent(other -> findings.add(Finding.certain(
                                Rule.PRIMARY,
                                "two members of %s received packets, without a new primary in between"
                                        .formatted(String.join(", ", causes.service().pools)),
                                contacts.getFirst().step(),
                                other.step())));
            }
        }
        return findings;
    }
}
