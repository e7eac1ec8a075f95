package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.edit.FlatNetwork;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.sourcenat.log.LoggedServices;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoggedPoolsTest {
    private Model model = StateMachine.apply(
                    FlatNetwork.withService("web", "192.0.2.50"),
                    new Command.CreateMember(
                            "web",
                            "lan",
                            new Member(
                                    0,
                                    0,
                                    0,
                                    "be1",
                                    new MemberKey(IpAddress.parse("192.0.2.21"), 80),
                                    100,
                                    AdminState.ENABLED)))
            .state()
            .model();
    private final LoggedPools logged = new LoggedPools(() -> model);
    private final Pool web = model.pool("web").orElseThrow();
    private final int listener = model.listener("web").orElseThrow().id();
    private final int member = model.member(web.id(), "be1").orElseThrow().id();

    @Test
    void selectionFollowsTheConfiguration() {
        assertEquals(Optional.empty(), logged.get());

        model = model.with(web.withLogConnections(true));
        assertEquals(Optional.of(new LoggedServices.Names("web", "web/be1")), find(listener, member));
        assertEquals(Optional.of(new LoggedServices.Names("web", "")), find(listener, member + 1));
        assertEquals(Optional.empty(), find(listener + 1, member));

        model = model.with(web);
        assertEquals(Optional.empty(), logged.get());
    }

    @Test
    void portPoolIsLoggedUnderTheNameOfItsService() {
        model = model.with(web.with()
                .logConnections(true)
                .portPool(true)
                .follow(Optional.of(new FollowedPool("shop", 443)))
                .build());

        assertEquals(Optional.of(new LoggedServices.Names("shop", "shop/be1")), find(listener, member));
    }

    private Optional<LoggedServices.Names> find(int listenerId, int memberId) {
        return logged.get().orElseThrow().find(listenerId, memberId);
    }
}
