"""Runs Python programs as forks of a process that has loaded PyTorch and the trainer, which is most of a start.

    torch-forks.py SOCKET                 serves until its input ends
    torch-forks.py SOCKET RANKS WORD…     acts as `python WORD…` or `torchrun`; the ranks end with this process
"""

import gc
import json
import os
import runpy
import socket
import sys


def ask(path, count, *words):
    with socket.socket(socket.AF_UNIX) as server:
        server.connect(path)
        socket.send_fds(server, [b"."], [1, 2])
        server.sendall(f"{json.dumps([int(count), words, dict(os.environ), os.getcwd()])}\n".encode())
        sys.exit(server.recv(1) != b"0")


def run_rank(words, environment):
    os.environ.clear()
    os.environ.update(environment)
    is_module = words[0] == "-m"
    sys.argv[:] = words[is_module:]
    (runpy.run_module if is_module else runpy.run_path)(sys.argv[0], run_name="__main__")


def run_ranks(client, *_):
    from multiprocessing import connection, get_context

    for number, stream in enumerate(socket.recv_fds(client, 1, 2)[1], 1):
        os.dup2(stream, number)
    count, words, environment, folder = json.loads(client.makefile().readline())
    os.chdir(folder)
    with socket.create_server(("127.0.0.1", 0)) as free:
        group = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": f"{free.getsockname()[1]}", "WORLD_SIZE": f"{count}"}
    places = [{**group, "RANK": f"{at}", "LOCAL_RANK": f"{at}"} for at in range(count)] if count > 1 else [{}]
    ranks = [get_context("fork").Process(target=run_rank, args=(words, environment | each)) for each in places]
    for rank in ranks:
        rank.start()
    while (running := [rank.sentinel for rank in ranks if rank.is_alive()]) and not any(r.exitcode for r in ranks):
        if {client, 0} & {*connection.wait([client, 0, *running])}:
            break
    for rank in ranks:
        rank.kill()
        rank.join()
    if not any(rank.exitcode for rank in ranks):
        client.sendall(b"0")


def serve(path):
    from select import select
    from socketserver import ForkingUnixStreamServer

    gc.disable()
    import murmuration_trainer.serve
    import torch._dynamo

    gc.freeze()
    with ForkingUnixStreamServer(path, run_ranks) as server:
        print(flush=True)
        while 0 not in select([server, 0], [], [])[0]:
            server.handle_request()
    os._exit(0)


(ask if sys.argv[2:] else serve)(*sys.argv[1:])
