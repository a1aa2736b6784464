"""Products of matrices."""

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operators


def gemm(
    a: Tensor,
    b: Tensor,
    c: Tensor | None = None,
    *,
    alpha: float = 1.0,
    beta: float = 1.0,
    trans_a: int = 0,
    trans_b: int = 0,
) -> Tensor:
    """alpha·a·b + beta·c."""
    a = a.t() if trans_a else a
    if alpha == 1 and beta == 1 and (c is None or (c.dim() == 1 and c.shape[0] == b.shape[1 - trans_b])):
        return F.linear(a, b if trans_b else b.t(), c)
    b = b.t() if trans_b else b
    if c is None:
        return alpha * torch.mm(a, b)
    return torch.addmm(c, a, b, beta=beta, alpha=alpha)


def fused_matmul(
    a: Tensor,
    b: Tensor,
    *,
    alpha: float = 1.0,
    trans_a: int = 0,
    trans_b: int = 0,
    trans_batch_a: int = 0,
    trans_batch_b: int = 0,
) -> Tensor:
    """A product that transposes its factors and scales."""
    a = a.movedim(0, -2) if trans_batch_a else a
    b = b.movedim(0, -2) if trans_batch_b else b
    product = torch.matmul(a.mT if trans_a else a, b.mT if trans_b else b)
    return product if alpha == 1 else alpha * product


def einsum(*factors: Tensor, equation: str) -> Tensor:
    """Products and sums by Einstein's convention."""
    return torch.einsum(equation, *factors)


products: Operators = {
    "Det": torch.linalg.det,
    "Einsum": einsum,
    "Gemm": gemm,
    "MatMul": torch.matmul,
    "com.microsoft:FusedMatMul": fused_matmul,
    "com.microsoft:TransposeMatMul": fused_matmul,
}
