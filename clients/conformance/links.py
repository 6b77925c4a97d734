"""What lies between a client and a node: a link that is long, or one on which the answers to writes are lost.

    links = Links()
    far = links.open(7201, seconds=0.04)          the port to use instead of 7201
    mute = links.open(7101, loses_writes=True)
"""

import asyncio
import threading
from dataclasses import dataclass

CHUNK_BYTES = 1 << 16


@dataclass
class Link:
    port: int  # of the node
    seconds: float
    loses_writes: bool
    is_writing: bool = False

    async def carry(self, reader, writer, is_answer):
        """Bytes of one direction, until it ends or an answer is lost."""
        try:
            while chunk := await reader.read(CHUNK_BYTES):
                if is_answer and self.loses_writes and self.is_writing:
                    break
                if is_answer:
                    await asyncio.sleep(self.seconds)
                elif not chunk.startswith(b"{"):  # not the body of the request before
                    self.is_writing = not chunk.startswith(b"GET ")
                writer.write(chunk)
                await writer.drain()
        except ConnectionError:
            pass
        finally:
            writer.close()


class Links:
    def __init__(self):
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def open(self, port, seconds=0.0, loses_writes=False):
        async def connect(reader, writer):
            link = Link(port, seconds, loses_writes)
            try:
                node_reader, node_writer = await asyncio.open_connection("127.0.0.1", port)
            except ConnectionError:
                writer.close()
                return
            await asyncio.gather(link.carry(reader, node_writer, is_answer=False),
                                 link.carry(node_reader, writer, is_answer=True))
            writer.close()

        starting = asyncio.start_server(connect, "127.0.0.1", 0)
        server = asyncio.run_coroutine_threadsafe(starting, self.loop).result()
        return server.sockets[0].getsockname()[1]
