package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.PrefixListCommands;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;

/** The RPCs for prefix lists. */
record PrefixListRpcs(RpcRegistry rpcs, StateWatch watch) {
    void register() {
        rpcs.write(ControlServiceGrpc.getCreatePrefixListMethod(), PrefixListCommands::create);
        rpcs.read(
                ControlServiceGrpc.getListPrefixListsMethod(),
                request -> Listings.prefixLists(watch.current(), ListQuery.of(ObjectKind.PREFIX_LIST, request)));
        rpcs.write(ControlServiceGrpc.getUpdatePrefixListMethod(), PrefixListCommands::update);
        rpcs.write(
                ControlServiceGrpc.getDeletePrefixListMethod(),
                request -> new Command.DeletePrefixList(Commands.requireName("name", request.getName())));
    }
}
