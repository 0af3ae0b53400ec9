"""Takes a cluster through its life, once for each way in which nodes can reach each other."""

import sys

from machines import Machines, main, peer_flags, request
from support import run

PROXY = """
import asyncio, contextlib, sys
async def copy(reader, writer):
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(65536):
            writer.write(data)
async def serve(outer, inner):
    async def connect(reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError):
            inner_reader, inner_writer = await asyncio.open_connection(*inner.split(":"))
            await asyncio.gather(copy(reader, inner_writer), copy(inner_reader, writer))
    await (await asyncio.start_server(connect, *outer.split(":"))).serve_forever()
asyncio.run(serve(*sys.argv[1:]))
"""


class Life(Machines):
    # In an address, N stands for the number of the machine, and P for 7 (gRPC) or 8 (HTTP).
    def test_loopback(self):
        self.machines = dict.fromkeys(self.machines, [])
        self.live(listen="127.0.0.1:P00N", reach="127.0.0.1:P00N", has_own_entry=False)

    def test_names(self):
        self.live(listen="machineN:P001", reach="machineN:P001")

    def test_wildcard(self):
        self.live(listen="0.0.0.0:P001", reach="10.0.0.N:P001", has_own_entry=False)

    def test_mapped_ports(self):
        self.live(listen="0.0.0.0:P001", reach="10.0.0.N:1P001", has_proxy=True)

    def test_private_address(self):
        for there in self.machines.values():
            run(*there, "ip", "addr", "add", "172.31.0.5/32", "dev", "lo")
        self.live(listen="172.31.0.5:P001", reach="10.0.0.N:P001", has_proxy=True)

    def test_local_proxy(self):
        self.live(listen="127.0.0.1:P001", reach="10.0.0.N:P001", has_proxy=True)

    def live(self, listen, reach, has_own_entry=True, has_proxy=False):
        def on(machine, address=reach):
            return tuple(address.replace("N", str(machine)).replace("P", kind) for kind in "78")

        self.on, self.listen, self.has_own_entry = on, listen, has_own_entry
        for machine in self.machines if has_proxy else []:
            for pair in zip(on(machine), on(machine, listen)):
                self.spawn([*self.machines[machine], sys.executable, "-c", PROXY, *pair])
        self.client, self.join_flag = f"raftly-client {on(1)[1]}", f"-join=http://{on(1)[1]}"
        for step in (self.found, self.join, self.replace, self.move, self.restore, self.recover):
            step()
            self.await_voters(self.members())
            for _, http in self.members().values():
                self.wait_for(lambda: request(http, "GET", "/keys/first")[1].get("value") == "kept")

    def members(self, nodes=None):
        return {f"node{i}": self.on(self.machine_of[i]) for i in (self.machine_of if nodes is None else nodes)}

    def run_node(self, i, *flags, peers=None):
        """By default, the node's flags name only the node itself."""
        peers = [i] if peers is None else peers
        grpc, http = self.on(self.machine_of[i], self.listen)
        self.start(i, f"-grpc-addr={grpc}", f"-http-addr={http}", peer_flags(self.members(peers))[1],
                   peer_flags(self.members([j for j in peers if j != i or self.has_own_entry]))[0], *flags,
                   on=self.machine_of[i])

    def found(self):
        self.machine_of = {1: 1, 2: 2, 3: 3}
        for i in self.machine_of:
            self.run_node(i, peers=[1, 2, 3])
        self.await_voters(self.members())
        self.do(f"{self.client} put first kept")

    def join(self):
        """The node is not told its addresses, so it must keep those with which it was added."""
        self.machine_of[4] = 4
        self.do(f"{self.client} member add node4 {' '.join(self.on(4))}")
        self.run_node(4, self.join_flag, peers=[])

    def replace(self):
        self.wipe(3)
        self.machine_of[5] = self.machine_of.pop(3)
        self.do(f"{self.client} member replace node3 node5 {' '.join(self.on(3))}")
        self.run_node(5, self.join_flag)

    def move(self):
        self.stop(2)
        self.machine_of[2] = 5
        self.run_node(2)
        self.do(f"{self.client} member replace node2 node2 {' '.join(self.on(5))}")

    def restore(self):
        self.do(f"{self.client} backup '{self.directory}/backup'")
        self.wipe(*self.machine_of)
        self.machine_of = {1: 1, 2: 2, 3: 3}
        self.run_node(1, f"-restore={self.directory}/backup")
        for i in (2, 3):
            self.run_node(i, self.join_flag)
        self.await_voters(self.members())
        self.stop(1)
        self.run_node(1, "-initial-cluster-state=existing", peers=[1, 2, 3])

    def recover(self):
        self.wipe(2, 3)
        self.stop(1)
        self.do(f"raftly-server -recover '{self.directory}/1' -new-cluster")
        self.run_node(1, peers=[1, 2, 3])
        self.wait_for(lambda: "this node is the only member" in self.log(1))
        for i in (2, 3):
            self.run_node(i, self.join_flag)


if __name__ == "__main__":
    main()
